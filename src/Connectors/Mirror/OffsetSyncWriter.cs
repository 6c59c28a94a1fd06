using Platform.Client;
using Platform.Client.Producing;

namespace Platform.Connectors.Mirror;

/// <summary>Writes offset syncs for the records that a task has replicated. A lost sync only makes a translated offset earlier, so
/// a failure here never stops the task.</summary>
internal sealed class OffsetSyncWriter(PluginContext context) : IAsyncDisposable
{
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(1);

    private readonly string _topic = new ReplicationPolicy(context.Config).OffsetSyncsTopic;
    private readonly long _maxLag = context.Config.Get(MirrorSourceConnector.MaxOffsetLag);
    private readonly KafkaProducer _producer = new(new MirrorClusters(context).Producer(context.Config.Get(TopicMirrorConnector.OffsetSyncsLocation)));

    // A task uses one instance for each source partition.
    private readonly Dictionary<OffsetMap, Progress> _partitions = new(ReferenceEqualityComparer.Instance);
    private readonly List<(OffsetMap Partition, OffsetSync Sync)> _due = [];
    private int _hasWarned;

    public void Add(OffsetMap partition, OffsetSync sync)
    {
        if (!_partitions.TryGetValue(partition, out var progress))
            progress = _partitions[partition] = new Progress();
        progress.Latest = sync;
        if (progress.Sent is not { } sent || sync.Downstream < sent.Downstream || sync.Downstream - sent.Downstream > _maxLag)
            Enqueue(partition, progress);
    }

    public async ValueTask SendDueAsync(CancellationToken cancellation)
    {
        try
        {
            foreach (var (partition, sync) in _due)
            {
                var source = new TopicPartition(partition["topic"].AsString(), (int)partition["partition"].AsInt64());
                var record = new ProducerRecord(_topic, MirrorRecords.OffsetSyncValue(sync), MirrorRecords.OffsetSyncKey(source)) { Partition = 0 };
                await _producer.PostAsync(record, OnDelivery, this, cancellation);
            }
        }
        catch (KafkaException error)
        {
            Warn(error);
        }
        _due.Clear();
    }

    /// <summary>Syncs the last record of each partition, so that a group without lag has none in the target either.</summary>
    public ValueTask SendLatestAsync(CancellationToken cancellation)
    {
        foreach (var (partition, progress) in _partitions.Where(entry => entry.Value.Sent != entry.Value.Latest))
            Enqueue(partition, progress);
        return SendDueAsync(cancellation);
    }

    public ValueTask DisposeAsync() => _producer.CloseAsync(CloseTimeout);

    private static void OnDelivery(in RecordMetadata metadata, KafkaException? error, object? writer)
    {
        if (error is not null)
            ((OffsetSyncWriter)writer!).Warn(error);
    }

    private void Enqueue(OffsetMap partition, Progress progress)
    {
        progress.Sent = progress.Latest;
        _due.Add((partition, progress.Latest));
    }

    private void Warn(KafkaException error)
    {
        if (Interlocked.Exchange(ref _hasWarned, 1) == 0)
            context.Logger.LogWarning("Writing to {Topic} failed, so checkpoints fall behind: {Reason}", _topic, error.Message);
    }

    private sealed class Progress
    {
        public OffsetSync Latest { get; set; }

        public OffsetSync? Sent { get; set; }
    }
}
