using Platform.Client.Admin;
using Platform.Connect.Configuration;

namespace Platform.Connect.Storage;

/// <summary>A compacted topic in which workers keep their state.</summary>
/// <param name="Name">The name of the topic.</param>
/// <param name="Worker">The worker's configs.</param>
/// <param name="ReplicationFactorKey">The config for its replication factor. Further topic configs have the same prefix.</param>
/// <param name="PartitionsKey">The config for its number of partitions; null if it must have exactly one.</param>
internal sealed record InternalTopic(string Name, WorkerConfig Worker, ConfigKey<int> ReplicationFactorKey, ConfigKey<int>? PartitionsKey)
{
    private const string CleanupPolicy = "cleanup.policy";
    private const string Compact = "compact";
    private const int BrokerWaitMs = 15_000;

    private static readonly TimeSpan BrokerPollInterval = TimeSpan.FromMilliseconds(250);

    public static InternalTopic Configs(WorkerConfig worker) =>
        new(worker.Get(DistributedKeys.ConfigTopic), worker, DistributedKeys.ConfigReplicationFactor, null);

    public static InternalTopic Statuses(WorkerConfig worker) =>
        new(worker.Get(DistributedKeys.StatusTopic), worker, DistributedKeys.StatusReplicationFactor, DistributedKeys.StatusPartitions);

    public static InternalTopic Offsets(WorkerConfig worker, string name) =>
        new(name, worker, DistributedKeys.OffsetReplicationFactor, DistributedKeys.OffsetPartitions);

    /// <summary>Creates the topic if necessary, checks it, and returns its number of partitions.</summary>
    /// <exception cref="ConnectException">The topic cannot be used. The message says what to change.</exception>
    public async Task<int> PrepareAsync(AdminClient admin, CancellationToken cancellation)
    {
        if (!await Topics.ExistsAsync(admin, Name, cancellation))
        {
            if (!Worker.Get(DistributedKeys.CreateInternalTopics))
                throw new ConnectException($"The topic '{Name}' does not exist. Create it with {CleanupPolicy}={Compact}.");
            var replicationFactor = await Topics.ReplicationFactorAsync(admin, Worker.Values, ReplicationFactorKey, cancellation);
            var topic = new NewTopic(Name, PartitionsKey is null ? 1 : Worker.Get(PartitionsKey), replicationFactor) { Configs = TopicConfigs() };
            await WaitForBrokersAsync(admin, replicationFactor, cancellation);
            await Topics.CreateAsync(admin, topic, cancellation);
        }

        var (partitions, policy) = await admin.Cluster.RetryAsync(token => DescribeAsync(admin, token), cancellation);
        if (PartitionsKey is null && partitions != 1)
            throw new ConnectException(
                $"The topic '{Name}' has {partitions} partitions, but a config topic must have one. Name a new topic in config.storage.topic.");
        if (policy?.Trim() != Compact)
            throw new ConnectException(
                $"The topic '{Name}' has {CleanupPolicy}={policy}, so it would lose Connect's state. Change it to {CleanupPolicy}={Compact}.");
        return partitions;
    }

    // Workers often start together with their cluster. If the brokers do not come, creating the topic reports that.
    private static async Task WaitForBrokersAsync(AdminClient admin, int count, CancellationToken cancellation)
    {
        var time = admin.Cluster.Options.TimeProvider;
        var deadlineMs = time.SteadyMs() + BrokerWaitMs;
        while ((await admin.DescribeClusterAsync(cancellation)).Brokers.Count < count && time.SteadyMs() < deadlineMs)
            await Task.Delay(BrokerPollInterval, time, cancellation);
    }

    private Dictionary<string, string?> TopicConfigs()
    {
        const string ReplicationFactor = "replication.factor";
        var configs = Worker.Values.WithPrefix(ReplicationFactorKey.Name[..^ReplicationFactor.Length]).Values
            .Where(config => config.Key is not ("topic" or "partitions" or ReplicationFactor or "file.filename"))
            .ToDictionary(config => config.Key, string? (config) => config.Value);
        configs[CleanupPolicy] = Compact;
        return configs;
    }

    // A broker may not know a new topic yet. That error is retriable.
    private async Task<(int Partitions, string? Policy)> DescribeAsync(AdminClient admin, CancellationToken cancellation)
    {
        try
        {
            var topic = await admin.DescribeTopicAsync(Name, cancellation);
            var configs = (await admin.DescribeConfigsAsync([ConfigResource.Topic(Name)], cancellation: cancellation))[0];
            KafkaException.ThrowIfError(configs.Error, $"topic {Name}", configs.ErrorMessage);
            return (topic.Partitions.Count, configs.Entries.FirstOrDefault(entry => entry.Name == CleanupPolicy)?.Value);
        }
        catch (KafkaException error) when (error.IsDenied())
        {
            throw AccessDenial.Explain(error, admin.Cluster.Options, $"DescribeConfigs on the topic '{Name}'");
        }
    }
}
