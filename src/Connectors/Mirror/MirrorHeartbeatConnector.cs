namespace Platform.Connectors.Mirror;

/// <summary>Produces heartbeats. Their arrival in another cluster shows that replication works, and how long it takes.</summary>
[Plugin("org.apache.kafka.connect.mirror.MirrorHeartbeatConnector")]
public sealed class MirrorHeartbeatConnector : MirrorConnector
{
    private static readonly ConfigKey<bool> Emit = ConfigKey.Boolean("emit.heartbeats.enabled", "Whether heartbeats are produced.", true);
    private static readonly ConfigKey<TimeSpan?> Interval = IntervalKey("emit.heartbeats", "produces a heartbeat", 1);
    private static readonly ConfigKey<int> ReplicationFactor = ReplicationFactorKey("heartbeats.topic.replication.factor", "the heartbeats topic", 3);

    /// <inheritdoc/>
    public override ValueTask<IReadOnlyList<Config>> DivideAsync(PluginContext context, int maxTasks, CancellationToken cancellation) =>
        MirrorClusters.RetryOutageAsync<IReadOnlyList<Config>>(async () =>
        {
            if (!context.Config.Get(Emit) || context.Config.Get(Interval) is null)
                return [];
            await new MirrorClusters(context)
                .CreateInternalTopicAsync(MirrorClusters.Target, ReplicationPolicy.HeartbeatsTopic, ReplicationFactor, cancellation);
            return [new Config()];
        });

    /// <inheritdoc/>
    public override SourceTask CreateTask(SourceTaskContext context) => new HeartbeatTask(context.Plugin);

    private sealed class HeartbeatTask(PluginContext context) : SourceTask
    {
        private readonly Schedule _schedule = new(context.Config.Get(Interval), context.Time);
        private readonly string _source = context.Config.Get(SourceAlias);
        private readonly string _target = context.Config.Get(TargetAlias);

        public override ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
        {
            if (!_schedule.IsDue())
                return new([]);
            var nowMs = context.Time.GetUtcNow().ToUnixTimeMilliseconds();
            var heartbeat = new SourceRecord
            {
                Topic = ReplicationPolicy.HeartbeatsTopic,
                Partition = 0,
                Timestamp = nowMs,
                Key = MirrorRecords.Data(MirrorRecords.HeartbeatKey(_source, _target)),
                Value = MirrorRecords.Data(MirrorRecords.HeartbeatValue(nowMs)),
                SourcePartition = new(("sourceClusterAlias", _source), ("targetClusterAlias", _target)),
                SourceOffset = new(("offset", 0)),
            };
            return new([heartbeat]);
        }
    }
}
