using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Api.Kafka;

/// <summary>Creates a topic that holds state when it is missing, and refuses one that would lose it.</summary>
internal static class StateTopic
{
    private const int MaxReplicas = 3;
    private const string CleanupPolicy = "cleanup.policy";
    private const string Compact = "compact";

    /// <summary>Returns when the topic is there.</summary>
    /// <exception cref="KafkaException">It is neither there nor can be created, or it is not fit to hold state.</exception>
    public static async Task EnsureAsync(AdminClient admin, string topic,
        IReadOnlyDictionary<string, string?> settings, CancellationToken cancellation)
    {
        var found = (await admin.DescribeTopicsAsync([topic], cancellation))[0];
        if (found.Partitions.Count > 0)
        {
            var policy = settings.GetValueOrDefault(CleanupPolicy) ?? Compact;
            await CheckAsync(admin, topic, found.Partitions.Count, policy, cancellation);
            return;
        }
        if (found.Error is not (ErrorCode.UnknownTopicOrPartition or ErrorCode.None))
            KafkaException.ThrowIfError(found.Error, $"topic {topic}");
        var replicas = await ReplicasAsync(admin, cancellation);
        var created = await admin.CreateTopicsAsync(
            [Definition(topic, replicas, settings)], validateOnly: false, cancellation);
        if (created[0].Error != ErrorCode.TopicAlreadyExists)
            created.ThrowIfAnyFailed();
    }

    // The policy is not set here: the topic may be somebody else's, whose records compaction would destroy.
    private static async Task CheckAsync(
        AdminClient admin, string topic, int partitions, string wanted, CancellationToken cancellation)
    {
        if (partitions != 1)
            throw new KafkaException(ErrorCode.InvalidPartitions,
                $"The topic {topic} has {partitions} partitions, but must have one, because the order of its records matters.");
        var settings = await admin.DescribeConfigsAsync([ConfigResource.Topic(topic)], cancellation: cancellation);
        var policy = settings.SelectMany(one => one.Entries).FirstOrDefault(entry => entry.Name == CleanupPolicy)?.Value;
        if (policy is not null && policy != wanted)
            throw new KafkaException(ErrorCode.InvalidConfig,
                $"The topic {topic} has {CleanupPolicy}={policy}, so records would be deleted while they are needed. "
                + $"If no other program uses it, run: platform configs alter --topic {topic} --set {CleanupPolicy}={wanted}");
    }

    // Three, or as many as there are brokers. Where topics have more by default, the cluster is just starting: then it
    // is refused until enough brokers are there, rather than left with too few copies for ever.
    private static async Task<int> ReplicasAsync(AdminClient admin, CancellationToken cancellation)
    {
        var brokers = (await admin.DescribeClusterAsync(cancellation)).Brokers;
        var settings = await admin.DescribeConfigsAsync(
            [ConfigResource.Broker(brokers[0].Id)], cancellation: cancellation);
        var configured = settings.SelectMany(one => one.Entries)
            .FirstOrDefault(entry => entry.Name == "default.replication.factor")?.Value;
        return Math.Max(Math.Clamp(brokers.Count, 1, MaxReplicas),
            int.TryParse(configured, CultureInfo.InvariantCulture, out var byDefault) ? byDefault : 1);
    }

    // One partition, because the order of all records is the order of all changes.
    private static NewTopic Definition(string topic, int replicas, IReadOnlyDictionary<string, string?> settings) =>
        new(topic, Partitions: 1, ReplicationFactor: (short)replicas)
        {
            Configs = new Dictionary<string, string?>(settings)
            {
                [CleanupPolicy] = settings.GetValueOrDefault(CleanupPolicy) ?? Compact,
            },
        };
}
