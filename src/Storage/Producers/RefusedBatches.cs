namespace Platform.Storage.Producers;

/// <summary>
/// The first batch of each idempotent producer that was refused for a reason that passes (a full disk, too few replicas,
/// a leader that does not lead yet), while the batches behind it are under way already. Those get the same answer. Any
/// other would harm: appended, they would overtake it; answered OUT_OF_ORDER_SEQUENCE_NUMBER, librdkafka takes a new epoch
/// for <em>all</em> of its partitions, and sends again under it what other leaders have appended but not yet acknowledged.
/// Thread-safe, because a batch is also refused while a stalled append holds the log's lock.
/// </summary>
internal sealed class RefusedBatches
{
    /// <summary>A producer that has given up a batch by then (delivery.timeout.ms) shall learn of the gap.</summary>
    internal const long LifetimeMs = 120_000;

    /// <summary>The most producers that are remembered at a time.</summary>
    internal const int Limit = 10_000;

    // Locked on itself. Only the count is read without the lock.
    private readonly Dictionary<long, Refusal> _byProducer = [];

    internal int Count => _byProducer.Count;

    /// <summary>A batch was refused. One that follows an earlier refused batch only extends that refusal.</summary>
    internal void Add(in RecordBatchHeader batch, ErrorCode error, string? message, long nowMs)
    {
        if (!batch.HasProducerId || batch.IsControl || batch.BaseSequence < 0)
            return;
        lock (_byProducer)
        {
            var earlier = RefusalOf(batch);
            if (earlier is { } first && IsBehind(batch.BaseSequence, first.Sequence))
            {
                _byProducer[batch.ProducerId] = first.ExtendedTo(batch.BaseSequence);
            }
            else if (_byProducer.ContainsKey(batch.ProducerId) || HasRoom(nowMs))
            {
                var latest = earlier?.LatestSequence ?? batch.BaseSequence;
                _byProducer[batch.ProducerId] = new Refusal(batch.ProducerEpoch, batch.BaseSequence, latest, error, message, nowMs);
            }
        }
    }

    /// <summary>The answer to a batch that stands behind one that was refused; null when there is none.</summary>
    /// <param name="batch">The batch.</param>
    /// <param name="producer">What the log holds of its producer. The batch that was refused may be there: as a retry of one that was
    /// appended, or by way of another leader.</param>
    /// <param name="nowMs">The time, in ms since 1970.</param>
    internal (ErrorCode Error, string? Message)? Find(in RecordBatchHeader batch, ProducerStateEntry? producer, long nowMs)
    {
        if (Count == 0)
            return null;
        lock (_byProducer)
        {
            if (RefusalOf(batch) is not { } earlier || !IsBehind(batch.BaseSequence, earlier.Sequence))
                return null;
            if (earlier.IsOver(nowMs) || IsInLog(earlier, producer))
            {
                _byProducer.Remove(batch.ProducerId);
                return null;
            }
            _byProducer[batch.ProducerId] = earlier.ExtendedTo(batch.BaseSequence);
            return (earlier.Error, earlier.Message);
        }
    }

    /// <summary>True for a retry of the producer's earliest refused batch.</summary>
    internal bool IsEarliest(in RecordBatchHeader batch)
    {
        lock (_byProducer)
            return RefusalOf(batch)?.Sequence == batch.BaseSequence;
    }

    /// <summary>The producer is in order again, unless a later batch of it was refused too.</summary>
    internal void OnAppended(in RecordBatchHeader batch)
    {
        if (Count == 0)
            return;
        lock (_byProducer)
        {
            if (RefusalOf(batch) is not { } refusal || !IsBehind(refusal.LatestSequence, batch.LastSequence))
                _byProducer.Remove(batch.ProducerId);
            else if (!IsBehind(refusal.Sequence, batch.LastSequence))
                _byProducer[batch.ProducerId] = refusal with { Sequence = unchecked(batch.LastSequence + 1) & int.MaxValue };
        }
    }

    private Refusal? RefusalOf(in RecordBatchHeader batch) =>
        _byProducer.TryGetValue(batch.ProducerId, out var refusal) && refusal.Epoch == batch.ProducerEpoch ? refusal : null;

    private bool HasRoom(long nowMs)
    {
        if (_byProducer.Count < Limit)
            return true;
        foreach (var (producerId, refusal) in _byProducer)
        {
            if (refusal.IsOver(nowMs))
                _byProducer.Remove(producerId);
        }
        return _byProducer.Count < Limit;
    }

    private static bool IsInLog(in Refusal refusal, ProducerStateEntry? producer) =>
        producer is { IsEmpty: false } && producer.Epoch == refusal.Epoch && !IsBehind(refusal.Sequence, producer.LastSequence);

    // Sequences wrap: the nearer way round tells which comes first.
    internal static bool IsBehind(int sequence, int earlier) =>
        sequence != earlier && ((sequence - earlier) & int.MaxValue) <= int.MaxValue / 2;

    private readonly record struct Refusal(short Epoch, int Sequence, int LatestSequence, ErrorCode Error, string? Message, long RefusedMs)
    {
        // Threads read the clock at slightly different times. A refusal from the far future was made before the clock was put back.
        internal bool IsOver(long nowMs) => Math.Abs(nowMs - RefusedMs) >= LifetimeMs;

        internal Refusal ExtendedTo(int sequence) => IsBehind(sequence, LatestSequence) ? this with { LatestSequence = sequence } : this;
    }
}
