using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Connectors.Mirror;

/// <summary>Copies the records of some source partitions to the partitions with the same numbers in the target.</summary>
internal sealed class MirrorSourceTask : SourceTask
{
    private const string OffsetField = "offset";
    private const string ResetsField = "offset_resets";
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(500);

    private readonly SourceTaskContext _context;
    private readonly KafkaConsumer _consumer;
    private readonly OffsetResets _resets;
    private readonly OffsetSyncWriter? _syncs;
    private readonly Dictionary<TopicPartition, (OffsetMap SourcePartition, string TargetTopic)> _routes = [];

    public MirrorSourceTask(SourceTaskContext context)
    {
        _context = context;
        var policy = new ReplicationPolicy(context.Config);
        foreach (var name in context.Config.Values[MirrorSourceConnector.AssignedPartitions].Split(','))
        {
            var hyphen = name.LastIndexOf('-');
            var partition = new TopicPartition(name[..hyphen], int.Parse(name[(hyphen + 1)..], CultureInfo.InvariantCulture));
            var source =
                new OffsetMap(("cluster", context.Config.Get(MirrorConnector.SourceAlias)), ("partition", partition.Partition), ("topic", partition.Topic));
            _routes[partition] = (source, policy.TargetNameOf(partition.Topic));
        }
        _resets = new OffsetResets(context.Plugin, new MirrorClusters(context.Plugin).Consumer(MirrorClusters.Source));
        _consumer = _resets.CreateConsumer();
        _syncs = context.Config.Get(MirrorSourceConnector.EmitOffsetSyncs) ? new OffsetSyncWriter(context.Plugin) : null;
    }

    public override async ValueTask StartAsync(CancellationToken cancellation)
    {
        var stored = await _context.ReadOffsetsAsync(cancellation);
        await using var admin = new AdminClient(_consumer.Cluster);
        var starts = await MirrorClusters.RetryOutageAsync(() => admin.ListOffsetsAsync(_routes.Keys, OffsetSpec.Earliest, cancellation));
        _consumer.Assign(_routes.Keys);
        foreach (var (partition, route) in _routes)
        {
            if (!stored.TryGetValue(route.SourcePartition, out var offset))
                continue;
            _resets.SetNote(partition, offset[ResetsField].IsNull ? null : offset[ResetsField].ToString());
            var next = offset[OffsetField].AsInt64() + 1;
            if (next < starts[partition].Offset)
                _resets.Report(partition, next, starts[partition].Offset);
            _consumer.Seek(partition, Math.Max(next, starts[partition].Offset));
        }
    }

    public override async ValueTask<IReadOnlyList<SourceRecord>> PollAsync(CancellationToken cancellation)
    {
        if (_syncs is not null)
            await _syncs.SendDueAsync(cancellation);
        var consumed = await MirrorClusters.RetryOutageAsync(
            () => _resets.PollAsync(_consumer, PollTimeout, cancellation).AsTask());
        return [.. consumed.Select(Convert)];
    }

    public override void OnAcknowledged(SourceRecord record, RecordMetadata? metadata)
    {
        if (metadata is { } written)
            _syncs?.Add(record.SourcePartition!, new OffsetSync(record.SourceOffset![OffsetField].AsInt64(), written.Offset));
    }

    public override ValueTask OnOffsetsCommittedAsync(IReadOnlyDictionary<OffsetMap, OffsetMap> offsets, CancellationToken cancellation) =>
        _syncs?.SendLatestAsync(cancellation) ?? ValueTask.CompletedTask;

    public override async ValueTask DisposeAsync()
    {
        await _consumer.DisposeAsync();
        if (_syncs is not null)
            await _syncs.DisposeAsync();
    }

    private SourceRecord Convert(ConsumeResult record)
    {
        var route = _routes[record.TopicPartition];
        ConnectHeader[] headers = record.Headers.Count == 0 ? [] : new ConnectHeader[record.Headers.Count];
        var index = 0;
        foreach (var header in record.Headers)
            headers[index++] = new ConnectHeader(header.Key, MirrorRecords.Data(header.Value?.ToArray()));
        return new SourceRecord
        {
            Topic = route.TargetTopic,
            Partition = record.TopicPartition.Partition,
            Timestamp = record.Timestamp,
            Key = MirrorRecords.Data(record.Key?.ToArray()),
            Value = MirrorRecords.Data(record.Value?.ToArray()),
            Headers = headers,
            SourcePartition = route.SourcePartition,
            SourceOffset = _resets.NoteOf(record.TopicPartition) is { } resets
                ? new OffsetMap((OffsetField, record.Offset), (ResetsField, resets))
                : new OffsetMap((OffsetField, record.Offset)),
        };
    }
}
