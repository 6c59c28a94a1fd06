using Platform.Client.Admin;
using Platform.Connect.Configuration;
using Platform.Operations.Services;

namespace Platform.Connect.Storage;

/// <summary>A compacted topic in which workers keep their state.</summary>
/// <param name="Kind">Its declaration.</param>
/// <param name="Name">The name of the topic.</param>
/// <param name="Worker">The worker's configs.</param>
/// <param name="ReplicationFactorKey">The config for its replication factor. Further topic configs have the same prefix.</param>
/// <param name="Partitions">The partitions of a new topic.</param>
internal sealed record InternalTopic(
    TopicKind Kind, string Name, WorkerConfig Worker, ConfigKey<int> ReplicationFactorKey, int Partitions = 1)
{
    /// <summary>Workers often start together with their cluster.</summary>
    private const int BrokerWaitMs = 15_000;

    public static InternalTopic Configs(WorkerConfig worker) => new(TopicKinds.ConnectConfigs,
        worker.Get(DistributedKeys.ConfigTopic), worker, DistributedKeys.ConfigReplicationFactor);

    public static InternalTopic Statuses(WorkerConfig worker) => new(TopicKinds.ConnectStatus,
        worker.Get(DistributedKeys.StatusTopic), worker, DistributedKeys.StatusReplicationFactor,
        worker.Get(DistributedKeys.StatusPartitions));

    public static InternalTopic Offsets(WorkerConfig worker, string name) => new(TopicKinds.ConnectOffsets,
        name, worker, DistributedKeys.OffsetReplicationFactor, worker.Get(DistributedKeys.OffsetPartitions));

    /// <summary>Creates the topic if necessary, checks it, and returns its number of partitions.</summary>
    /// <exception cref="ConnectException">The topic cannot be used. The message says what to change.</exception>
    public async Task<int> PrepareAsync(AdminClient admin, ILogger logger, CancellationToken cancellation)
    {
        if (!Worker.Get(DistributedKeys.CreateInternalTopics) && !await Topics.ExistsAsync(admin, Name, cancellation))
            throw new ConnectException($"The topic '{Name}' does not exist. Create it with cleanup.policy=compact.");
        var topic = new StateTopic(Kind, admin, Name, logger)
        {
            Partitions = Partitions,
            ReplicationFactor = Worker.Values.IsSet(ReplicationFactorKey) ? (short)Worker.Get(ReplicationFactorKey) : null,
            Configs = TopicConfigs(),
            BrokerWaitMs = BrokerWaitMs,
            Group = Kind == TopicKinds.ConnectConfigs
                ? (GroupKind.ConnectWorkers, Worker.Get(DistributedKeys.GroupId)!)
                : null,
        };
        try
        {
            return await topic.OpenAsync(cancellation);
        }
        catch (KafkaException error) when (!error.Code.IsRetriable() && !error.IsRefusedLogin)
        {
            throw new ConnectException(error.Message, error);
        }
    }

    private Dictionary<string, string> TopicConfigs()
    {
        const string ReplicationFactor = "replication.factor";
        return Worker.Values.WithPrefix(ReplicationFactorKey.Name[..^ReplicationFactor.Length]).Values
            .Where(config => config.Key is not ("topic" or "partitions" or ReplicationFactor or "file.filename"))
            .ToDictionary();
    }
}
