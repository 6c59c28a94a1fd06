using Platform.Client;
using Platform.Client.Admin;
using Platform.Serialization.Registry;
using Platform.Sql.Planning;

namespace Platform.Sql.Engine;

/// <summary>The cluster as a caller may see it.</summary>
internal sealed class CallerCluster(SqlCaller caller, SchemaRegistryClient? registry) : ISqlCluster
{
    private const string RetentionMs = "retention.ms";

    public SchemaRegistryClient? Registry { get; } = CallerSchemas.Restrict(registry, caller);

    /// <summary>The topics that earlier statements of a request would create or, if null, delete. Only a dry run has any.</summary>
    public Dictionary<string, SqlTopic?> Planned { get; } = [];

    public async Task<SqlTopic?> DescribeTopicAsync(string name, CancellationToken cancellation)
    {
        if (Planned.TryGetValue(name, out var planned))
            return planned;
        var topic = (await caller.Admin.DescribeTopicsAsync([name], cancellation))[0];
        if (topic.Error is ErrorCode.UnknownTopicOrPartition or ErrorCode.InvalidTopicException)
            return null;
        KafkaException.ThrowIfError(topic.Error, $"describing the topic {name}");
        return new(name, topic.Partitions.Count, (short)topic.Partitions[0].Replicas.Count, await RetentionOfAsync(name, cancellation));
    }

    private async Task<long?> RetentionOfAsync(string topic, CancellationToken cancellation)
    {
        try
        {
            var configs = await caller.Admin.DescribeConfigsAsync([ConfigResource.Topic(topic)], cancellation: cancellation);
            var value = configs.SelectMany(static config => config.Entries).FirstOrDefault(static entry => entry.Name == RetentionMs)?.Value;
            return long.TryParse(value, CultureInfo.InvariantCulture, out var retention) ? retention : null;
        }
        catch (KafkaException error) when (error.Code == ErrorCode.TopicAuthorizationFailed)
        {
            // Reading a topic does not require DESCRIBE_CONFIGS.
            return null;
        }
    }
}
