using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using static Platform.Connectors.Mirror.MirrorCheckpointConnector;

namespace Platform.Connectors.Mirror;

/// <summary>Follows the offset syncs, and periodically translates the offsets of all groups.</summary>
internal sealed class MirrorCheckpointTask : SourceTask
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);

    private readonly PluginContext _context;
    private readonly ReplicationPolicy _policy;
    private readonly AdminClient _source;
    private readonly AdminClient _target;
    private readonly KafkaConsumer _syncs;
    private readonly TopicPartition _syncsPartition;
    private readonly Schedule _emitting;
    private readonly Schedule _committing;
    private readonly Dictionary<TopicPartition, OffsetTranslator> _translators = [];
    private Dictionary<(string Group, TopicPartition Target), Checkpoint> _emitted = [];

    /// <summary>The end of the offset syncs at the start. Translating before it is reached would rewind the checkpoints.</summary>
    private long _initialSyncsEnd;

    public MirrorCheckpointTask(PluginContext context)
    {
        var config = context.Config;
        var clusters = new MirrorClusters(context);
        _context = context;
        _policy = new ReplicationPolicy(config);
        _source = new AdminClient(clusters.Admin(MirrorClusters.Source));
        _target = new AdminClient(clusters.Admin(MirrorClusters.Target));
        _syncs = new KafkaConsumer(clusters.Consumer(clusters.OffsetSyncsCluster) with { AutoOffsetReset = AutoOffsetReset.Earliest });
        _syncsPartition = new TopicPartition(_policy.OffsetSyncsTopic, 0);
        _emitting = new Schedule(config.Get(Emit) ? config.Get(EmitInterval) : null, context.Time);
        _committing = new Schedule(config.Get(SyncGroups) ? config.Get(SyncInterval) : null, context.Time);
    }

    public override async ValueTask StartAsync(CancellationToken cancellation)
    {
        await using var admin = new AdminClient(_syncs.Cluster);
        _initialSyncsEnd = await MirrorClusters.RetryOutageAsync(async () =>
        {
            if ((await admin.DescribeTopicsAsync([_syncsPartition.Topic], cancellation))[0].Error == ErrorCode.UnknownTopicOrPartition)
                throw new RetriableException($"The topic {_syncsPartition.Topic} does not exist yet. Run a MirrorSourceConnector with the same aliases.");
            var end = (await admin.ListOffsetsAsync([_syncsPartition], OffsetSpec.Latest, cancellation))[_syncsPartition];
            KafkaException.ThrowIfError(end.Error, $"topic {_syncsPartition.Topic}");
            return end.Offset;
        });
        _syncs.Assign([_syncsPartition]);
    }

    public override ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation) =>
        MirrorClusters.RetryOutageAsync<IReadOnlyList<SourceRecord>>(async () =>
        {
            await ReadSyncsAsync(cancellation);
            if ((_syncs.Position(_syncsPartition) ?? 0) < _initialSyncsEnd)
                return [];
            var emits = _emitting.IsDue();
            var commits = _committing.IsDue();
            var checkpoints = emits || commits ? await TranslateAsync(cancellation) : [];
            if (commits)
                await CommitAsync(checkpoints, cancellation);
            return emits ? RecordsOfChanged(checkpoints) : [];
        });

    public override async ValueTask DisposeAsync()
    {
        await _syncs.DisposeAsync();
        await _source.DisposeAsync();
        await _target.DisposeAsync();
    }

    private async Task ReadSyncsAsync(CancellationToken cancellation)
    {
        foreach (var record in await _syncs.PollAsync(PollTimeout, cancellation))
        {
            if (MirrorRecords.ReadOffsetSync(record.Key.GetValueOrDefault().Span, record.Value.GetValueOrDefault().Span) is not var (partition, sync))
                continue;
            if (!_translators.TryGetValue(partition, out var translator))
                translator = _translators[partition] = new OffsetTranslator();
            translator.Add(sync);
        }
    }

    private async Task<List<Checkpoint>> TranslateAsync(CancellationToken cancellation)
    {
        var included = _context.Config.Get(Groups);
        var excluded = _context.Config.Get(ExcludedGroups);
        var groups = (await _source.ListGroupsAsync(cancellation))
            .Where(group => group.ProtocolType is "" or "consumer" or "streams" && ReplicationPolicy.Matches(group.GroupId, included, excluded));
        var checkpoints = new List<Checkpoint>();
        foreach (var group in groups)
        {
            foreach (var (partition, offset) in await _source.ListGroupOffsetsAsync(group.GroupId, cancellation: cancellation))
            {
                if (_translators.GetValueOrDefault(partition)?.Translate(offset.Offset) is { } downstream && _policy.IsReplicated(partition.Topic))
                    checkpoints.Add(
                        new Checkpoint(group.GroupId, new TopicPartition(_policy.TargetNameOf(partition.Topic), partition.Partition), offset, downstream));
            }
        }
        return checkpoints;
    }

    // Consumers that have already moved to the target keep their own progress.
    private async Task CommitAsync(List<Checkpoint> checkpoints, CancellationToken cancellation)
    {
        foreach (var group in checkpoints.GroupBy(checkpoint => checkpoint.Group))
        {
            var committed = await _target.ListGroupOffsetsAsync(group.Key, cancellation: cancellation);
            var ahead = group.Where(checkpoint => !committed.TryGetValue(checkpoint.Target, out var current) || current.Offset < checkpoint.Downstream)
                .ToDictionary(checkpoint => checkpoint.Target,
                    checkpoint => new OffsetAndMetadata(checkpoint.Downstream, Metadata: checkpoint.Upstream.Metadata));
            if (ahead.Count == 0)
                continue;
            // The coordinator rejects the commit while the group has members.
            var results = await _target.AlterGroupOffsetsAsync(group.Key, ahead, cancellation);
            if (results.FirstOrDefault(result => result.Error is not (ErrorCode.None or ErrorCode.UnknownMemberId or ErrorCode.NonEmptyGroup)) is { } failed)
                _context.Logger.LogWarning("The offsets of the group {Group} were not committed in the target: {Reason}", group.Key, failed.Exception!.Message);
        }
    }

    private List<SourceRecord> RecordsOfChanged(List<Checkpoint> checkpoints)
    {
        var previous = _emitted;
        _emitted = checkpoints.ToDictionary(checkpoint => (checkpoint.Group, checkpoint.Target));
        return
        [
            .. from checkpoint in checkpoints
               where previous.GetValueOrDefault((checkpoint.Group, checkpoint.Target)) != checkpoint
               select new SourceRecord
               {
                   Topic = _policy.CheckpointsTopic,
                   Partition = 0,
                   Key = MirrorRecords.Data(MirrorRecords.CheckpointKey(checkpoint.Group, checkpoint.Target)),
                   Value = MirrorRecords.Data(MirrorRecords.CheckpointValue(checkpoint.Upstream, checkpoint.Downstream)),
               },
        ];
    }

    private sealed record Checkpoint(string Group, TopicPartition Target, OffsetAndMetadata Upstream, long Downstream);
}
