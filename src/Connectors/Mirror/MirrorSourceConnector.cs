using System.Text.RegularExpressions;
using Platform.Client.Admin;

namespace Platform.Connectors.Mirror;

/// <summary>Replicates topics with their records, partitions, configs and ACLs from another cluster.</summary>
[Plugin("org.apache.kafka.connect.mirror.MirrorSourceConnector")]
public sealed class MirrorSourceConnector : TopicMirrorConnector
{
    /// <summary>The partitions of a task, as <c>topic-0,topic-1</c>.</summary>
    internal const string AssignedPartitions = "task.assigned.partitions";

    private const string LocalConfigs = @"follower\.replication\.throttled\.replicas, leader\.replication\.throttled\.replicas, "
        + @"message\.timestamp\.difference\.max\.ms, message\.timestamp\.type, unclean\.leader\.election\.enable, min\.insync\.replicas, platform\..*";

    internal static readonly ConfigKey<int> ReplicationFactor = ReplicationFactorKey("replication.factor", "new target topics", 2);
    internal static readonly ConfigKey<bool> ReplicateHeartbeats = ConfigKey.Boolean("heartbeats.replication.enabled",
        "Whether heartbeat topics are replicated even if topics does not match them.", true);

    internal static readonly ConfigKey<IReadOnlyList<Regex>> ExcludedConfigs =
        ConfigKey.Patterns("config.properties.exclude", "Topic configs to skip.", LocalConfigs) with { Aliases = ["config.properties.blacklist"] };

    internal static readonly ConfigKey<bool> EmitOffsetSyncs = ConfigKey.Boolean("emit.offset-syncs.enabled",
        "Whether the offsets of replicated records are recorded. Checkpoints need them.", true);

    internal static readonly ConfigKey<long> MaxOffsetLag = ConfigKey.Int64("offset.lag.max",
        "The number of records after which a partition gets a new offset sync. Each offset commit also writes one.", 100, min: 0);

    private static readonly ConfigKey<int> OffsetSyncsReplicationFactor =
        ReplicationFactorKey("offset-syncs.topic.replication.factor", "the offset syncs topic", 3);

    private static readonly ConfigKey<bool> RefreshTopics =
        ConfigKey.Boolean("refresh.topics.enabled", "Whether new topics and partitions are looked for.", true);
    private static readonly ConfigKey<TimeSpan?> TopicsInterval = IntervalKey("refresh.topics", "looks for new topics and partitions", 600);
    private static readonly ConfigKey<bool> SyncConfigs =
        ConfigKey.Boolean("sync.topic.configs.enabled", "Whether changed topic configs are replicated.", true);
    private static readonly ConfigKey<TimeSpan?> ConfigsInterval = IntervalKey("sync.topic.configs", "replicates topic configs", 600);
    private static readonly ConfigKey<bool> SyncAcls = ConfigKey.Boolean("sync.topic.acls.enabled", "Whether topic ACLs are replicated, without Write.", true);
    private static readonly ConfigKey<TimeSpan?> AclsInterval = IntervalKey("sync.topic.acls", "replicates topic ACLs", 600);

    /// <inheritdoc/>
    public override bool SupportsExactlyOnce(Config config) => true;

    /// <summary>One refresh does all three activities, at the shortest of their intervals.</summary>
    public override TimeSpan? RefreshInterval(Config config) => Enumerable.Min(
        [IntervalOf(config, RefreshTopics, TopicsInterval), IntervalOf(config, SyncConfigs, ConfigsInterval), IntervalOf(config, SyncAcls, AclsInterval)]);

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<Config>> DivideAsync(PluginContext context, int maxTasks, CancellationToken cancellation) =>
        MirrorClusters.RetryOutageAsync<IReadOnlyList<Config>>(async () =>
        {
            var config = context.Config;
            var clusters = new MirrorClusters(context);
            await using var source = new AdminClient(clusters.Admin(MirrorClusters.Source));
            await using var target = new AdminClient(clusters.Admin(MirrorClusters.Target));
            await clusters.RequireWorkerOnTargetAsync(target, cancellation);
            var topics = new TopicReplicator(context, source, target);
            var partitions = await topics.ReplicateAsync(updatesConfigs: IntervalOf(config, SyncConfigs, ConfigsInterval) is not null, cancellation);
            if (IntervalOf(config, SyncAcls, AclsInterval) is not null)
                await topics.ReplicateAclsAsync(cancellation);
            if (config.Get(EmitOffsetSyncs))
            {
                var name = new ReplicationPolicy(config).OffsetSyncsTopic;
                await clusters.CreateInternalTopicAsync(clusters.OffsetSyncsCluster, name, OffsetSyncsReplicationFactor, cancellation);
            }
            var tasks = partitions.Index().GroupBy(partition => partition.Index % maxTasks, partition => $"{partition.Item.Topic}-{partition.Item.Partition}");
            return [.. tasks.Select(assigned => new Config((AssignedPartitions, string.Join(',', assigned))))];
        });

    /// <inheritdoc/>
    public override ValueTask<bool> AlterOffsetsAsync(PluginContext context, IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation)
    {
        foreach (var (partition, offset) in offsets.Where(entry => entry.Value is not null))
        {
            var isPartition =
                (partition["cluster"].Kind, partition["topic"].Kind, partition["partition"].Kind) is (ValueKind.String, ValueKind.String, ValueKind.Integer);
            if (!isPartition || offset!["offset"].Kind != ValueKind.Integer || offset["offset"].AsInt64() < -1)
                throw new ConnectException(
                    "A partition needs cluster, topic and partition. Its offset needs offset, which is that of the last replicated record.");
        }
        return new(true);
    }

    /// <inheritdoc/>
    public override SourceTask CreateTask(SourceTaskContext context) => new MirrorSourceTask(context);

    private static TimeSpan? IntervalOf(Config config, ConfigKey<bool> isEnabled, ConfigKey<TimeSpan?> interval) =>
        config.Get(isEnabled) ? config.Get(interval) : null;
}
