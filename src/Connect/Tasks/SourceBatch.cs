using Platform.Client.Producing;

namespace Platform.Connect.Tasks;

/// <summary>Source records whose offsets may be committed together, once Kafka has acknowledged all of them.</summary>
/// <param name="keepsRecords">Whether the task wants to hear of each record. Otherwise records are not kept in memory.</param>
internal sealed class SourceBatch(bool keepsRecords)
{
    /// <summary>Takes what <see cref="Add"/> returned as its state.</summary>
    public static readonly DeliveryCallback OnDelivery = static (in metadata, error, state) =>
    {
        if (state is Delivery delivery)
            delivery.Metadata = error is null ? metadata : null;
        ((state as Delivery)?.Batch ?? (SourceBatch)state!).Complete(error);
    };

    private readonly Dictionary<OffsetMap, OffsetMap> _offsets = [];
    private readonly List<Delivery> _deliveries = [];

    // Most records have the partition of the one before, and this saves them a dictionary update.
    private OffsetMap? _lastPartition;
    private OffsetMap? _lastOffset;

    private int _inFlight;
    private volatile KafkaException? _error;

    /// <summary>The number of records that were sent.</summary>
    public int Count { get; private set; }

    public bool IsComplete => Volatile.Read(ref _inFlight) == 0;

    /// <summary>The first failed delivery. The offsets of the batch must then never be committed.</summary>
    public KafkaException? Error => _error;

    public IReadOnlyDictionary<OffsetMap, OffsetMap> Offsets
    {
        get
        {
            StoreLastOffset();
            return _offsets;
        }
    }

    /// <summary>Counts a record that is about to be sent, and returns the state for <see cref="OnDelivery"/>.</summary>
    public object Add(SourceRecord record)
    {
        Interlocked.Increment(ref _inFlight);
        Count++;
        return keepsRecords ? Keep(record) : this;
    }

    /// <summary>Takes back the last <see cref="Add"/>, because the producer did not accept the record.</summary>
    public void Withdraw()
    {
        Interlocked.Decrement(ref _inFlight);
        Count--;
        if (keepsRecords)
            _deliveries.RemoveAt(_deliveries.Count - 1);
    }

    /// <summary>Notes a record that is dropped or skipped.</summary>
    public void Drop(SourceRecord record)
    {
        if (keepsRecords)
            Keep(record);
    }

    public void Advance(OffsetMap? partition, OffsetMap? offset)
    {
        if (partition is null || offset is null)
            return;
        if (!ReferenceEquals(partition, _lastPartition))
            StoreLastOffset();
        _lastPartition = partition;
        _lastOffset = offset;
    }

    /// <summary>Reports each record to the task. The records of an aborted transaction have no position.</summary>
    public void Acknowledge(SourceTask task, bool isAborted = false)
    {
        foreach (var delivery in _deliveries)
            task.OnAcknowledged(delivery.Record, isAborted ? null : delivery.Metadata);
    }

    private void StoreLastOffset()
    {
        if (_lastPartition is not null)
            _offsets[_lastPartition] = _lastOffset!;
    }

    private Delivery Keep(SourceRecord record)
    {
        var delivery = new Delivery(this, record);
        _deliveries.Add(delivery);
        return delivery;
    }

    private void Complete(KafkaException? error)
    {
        if (error is not null)
            _error ??= error;
        Interlocked.Decrement(ref _inFlight);
    }

    private sealed record Delivery(SourceBatch Batch, SourceRecord Record)
    {
        public RecordMetadata? Metadata { get; set; }
    }
}
