using System.Globalization;
using System.Text;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>The compacted topic with the last <see cref="TaskPosition"/> of each task. It never expires.</summary>
internal sealed record PositionTopic(string Name, Uuid Id)
{
    private const int MaxLookups = 100;
    private static readonly TimeSpan LookupBackoff = TimeSpan.FromMilliseconds(50);
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(20);

    /// <summary>A task reads the whole topic before it starts, so records and markers are compacted early.</summary>
    private static readonly Dictionary<string, string?> Configs = new(InternalTopicSetup.ChangelogConfigs)
    {
        ["segment.bytes"] = "1048576",
        ["delete.retention.ms"] = "3600000",
    };

    /// <summary>The suffix makes tools that reset an application delete the topic too.</summary>
    public static string NameOf(string applicationId) => $"{applicationId}-task-positions-changelog";

    public static string KeyOf(Subtopology subtopology, int partition) => $"{subtopology.Sources[0].Name}:{partition}";

    public static int PartitionOf(string key) =>
        int.Parse(key.AsSpan(key.LastIndexOf(':') + 1), CultureInfo.InvariantCulture);

    /// <summary>Finds or creates the topic. Returns null if an ACL or the length of its name prevents that.</summary>
    public static async Task<PositionTopic?> OpenAsync(
        AdminClient admin, string applicationId, StreamsOptions options, CancellationToken cancellation)
    {
        var name = NameOf(applicationId);
        for (var lookup = 0; ; lookup++)
        {
            var topic = (await admin.DescribeTopicsAsync([name], cancellation))[0];
            if (IsUnusable(topic.Error))
                return null;
            if (topic.Error != ErrorCode.UnknownTopicOrPartition || lookup == MaxLookups)
            {
                KafkaException.ThrowIfError(topic.Error, $"describing the topic {name}");
                return new(name, topic.Id);
            }
            if (lookup > 0)
                await Task.Delay(LookupBackoff, options.Client.TimeProvider, cancellation);
            else if (!await TryCreateAsync(admin, name, options, cancellation))
                return null;
        }
    }

    public ProducerRecord RecordOf(string key, string position) =>
        new(Name, Encoding.UTF8.GetBytes(position), Encoding.UTF8.GetBytes(key)) { Partition = 0 };

    /// <summary>Returns the last committed text of each key. It waits for the transactions that are open now.</summary>
    public async Task<Dictionary<string, string>> ReadAsync(AppRuntime app, CancellationToken cancellation)
    {
        var partition = new TopicPartition(Name, 0);
        var log = (await LogRange.ReadAsync(app.Admin, [partition], cancellation))[partition];
        var positions = new Dictionary<string, string>();
        if (log.Start == log.End)
            return positions;
        await using var consumer = new KafkaConsumer(app.RestoreConsumerOptions);
        consumer.Assign([partition]);
        consumer.Seek(partition, log.Start);
        while (consumer.Position(partition) < log.End)
        {
            foreach (var record in await consumer.PollAsync(PollTimeout, cancellation))
                positions[TextOf(record.Key)] = TextOf(record.Value);
        }
        return positions;
    }

    private static string TextOf(ReadOnlyMemory<byte>? data) => Encoding.UTF8.GetString(data.GetValueOrDefault().Span);

    private static bool IsUnusable(ErrorCode error) =>
        error is ErrorCode.TopicAuthorizationFailed or ErrorCode.InvalidTopicException or ErrorCode.PolicyViolation;

    private static async Task<bool> TryCreateAsync(
        AdminClient admin, string name, StreamsOptions options, CancellationToken cancellation)
    {
        var topic = InternalTopicSetup.TopicOf(name, 1, Configs, options);
        var result = (await admin.CreateTopicsAsync([topic], cancellation: cancellation))[0];
        if (result.Error == ErrorCode.PolicyViolation)
        {
            // Hosted clusters reject small segments.
            topic = InternalTopicSetup.TopicOf(name, 1, InternalTopicSetup.ChangelogConfigs, options);
            result = (await admin.CreateTopicsAsync([topic], cancellation: cancellation))[0];
        }
        if (IsUnusable(result.Error))
            return false;
        if (result.Error != ErrorCode.TopicAlreadyExists)
            KafkaException.ThrowIfError(result.Error, $"creating the internal topic {name}", result.ErrorMessage);
        return true;
    }
}
