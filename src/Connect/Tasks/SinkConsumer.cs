using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Connect.Configuration;
using Platform.Connect.Plugins;

namespace Platform.Connect.Tasks;

/// <summary>Creates the consumer of a sink task.</summary>
internal static class SinkConsumer
{
    /// <summary>How soon a task finds a new topic that matches <c>topics.regex</c>, or new partitions. Kafka's default is five minutes.</summary>
    private const int MetadataMaxAgeMs = 10_000;

    private const int MinPollBytes = 8 << 20;

    public static async Task<ConsumerOptions> OptionsAsync(ConnectorSetup setup, CancellationToken cancellation)
    {
        var options = setup.Clients.Consumer(setup.Item, ((SinkConnector)setup.Connector).BatchSize(setup.Config));
        // A batch of thousands of records must not depend on how well they are compressed.
        options = options with { MaxPollBytes = Math.Max(MinPollBytes, options.FetchMaxBytes) };
        if (options.MetadataMaxAgeMs == new ClientOptions().MetadataMaxAgeMs)
            options = options with { MetadataMaxAgeMs = MetadataMaxAgeMs };
        if (options.GroupProtocol == GroupProtocol.Classic)
            return options;

        // With the consumer protocol, a static member must release its predecessor's place before it can take it.
        await using var admin = new AdminClient(options);
        var group = (await admin.DescribeGroupsAsync([options.GroupId!], cancellation))[0];
        var predecessor = group.IsClassic ? null : group.Members.FirstOrDefault(member => member.InstanceId == options.GroupInstanceId);
        return options with { FormerMemberId = predecessor?.MemberId };
    }

    public static void Subscribe(KafkaConsumer consumer, Config config, IRebalanceListener listener)
    {
        if (config.Get(SinkKeys.TopicsPattern) is { } pattern)
            consumer.Subscribe(pattern, listener);
        else
            consumer.Subscribe(config.Get(SinkKeys.Topics), listener);
    }

    public static ConnectException ExplainDenial(KafkaException error, ConsumerOptions options) => AccessDenial.Explain(error, options,
        error.Code == ErrorCode.GroupAuthorizationFailed ? $"Read on the group '{options.GroupId}'" : $"Read on the connector's topics ({error.Message})");
}
