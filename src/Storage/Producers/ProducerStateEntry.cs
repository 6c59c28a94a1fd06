using System.Runtime.CompilerServices;

namespace Platform.Storage.Producers;

/// <summary>What is remembered of one batch of an idempotent producer.</summary>
/// <param name="FirstSequence">Sequence number of its first record.</param>
/// <param name="LastSequence">Sequence number of its last record.</param>
/// <param name="LastOffset">Offset of its last record.</param>
/// <param name="OffsetDelta">Last offset minus first.</param>
/// <param name="Timestamp">Its largest timestamp, in ms since 1970.</param>
internal readonly record struct BatchMetadata(
    int FirstSequence, int LastSequence, long LastOffset, int OffsetDelta, long Timestamp)
{
    internal long FirstOffset => LastOffset - OffsetDelta;
}

/// <summary>One producer in one partition: its epoch and its last five batches, which is as many as a producer may have
/// in flight.</summary>
internal sealed class ProducerStateEntry(long producerId)
{
    internal const int BatchesMax = 5;
    internal const long NoTransaction = -1;

    private Ring _batches;
    private int _first;
    private int _count;

    internal long ProducerId { get; } = producerId;
    internal short Epoch { get; private set; } = -1;
    internal int CoordinatorEpoch { get; set; } = -1;
    internal long LastTimestamp { get; set; } = -1;

    /// <summary>True when something was heard of it since <see cref="IsSilentFor"/> last looked.</summary>
    internal bool IsHeard { private get; set; }

    private long? _silentSinceMs;

    /// <summary>First offset of the open transaction, or <see cref="NoTransaction"/>.</summary>
    internal long CurrentTxnFirstOffset { get; set; } = NoTransaction;

    internal bool HasOpenTransaction => CurrentTxnFirstOffset != NoTransaction;

    internal bool IsEmpty => _count == 0;

    /// <summary>How many batches are remembered.</summary>
    internal int Count => _count;

    internal BatchMetadata Last => this[_count - 1];

    /// <summary>A batch that is remembered, the oldest first.</summary>
    internal BatchMetadata this[int index] => _batches[(_first + index) % BatchesMax];

    /// <summary>Sequence number of the last record; -1 when nothing is known.</summary>
    internal int LastSequence => IsEmpty ? -1 : Last.LastSequence;

    internal long LastOffset => IsEmpty ? -1 : Last.LastOffset;

    /// <summary>True when nothing was heard of the producer for so long.</summary>
    /// <param name="expirationMs">How long.</param>
    /// <param name="nowMs">The time, in ms since 1970. Only for what came out of a snapshot: producers may give records any
    /// timestamps, and the clock may be set.</param>
    /// <param name="steadyMs">A time that nobody sets.</param>
    internal bool IsSilentFor(long expirationMs, long nowMs, long steadyMs)
    {
        if (IsHeard)
            _silentSinceMs = steadyMs;
        IsHeard = false;
        _silentSinceMs ??= steadyMs - Math.Max(0, nowMs - LastTimestamp);
        return steadyMs - _silentSinceMs >= expirationMs;
    }

    /// <summary>The batch with exactly these sequence numbers, at or after <paramref name="fromOffset"/>.</summary>
    internal bool TryFind(int firstSequence, int lastSequence, long fromOffset, out BatchMetadata batch)
    {
        for (var i = 0; i < _count; i++)
        {
            batch = this[i];
            if (batch.FirstSequence == firstSequence && batch.LastSequence == lastSequence && batch.LastOffset >= fromOffset)
                return true;
        }
        batch = default;
        return false;
    }

    /// <summary>A new epoch begins without batches.</summary>
    internal void SetEpoch(short epoch)
    {
        if (epoch == Epoch)
            return;
        Epoch = epoch;
        _count = 0;
    }

    internal void Add(in BatchMetadata batch)
    {
        if (_count == BatchesMax)
        {
            _batches[_first] = batch;
            _first = (_first + 1) % BatchesMax;
        }
        else
        {
            _batches[(_first + _count++) % BatchesMax] = batch;
        }
        LastTimestamp = batch.Timestamp;
    }

    [InlineArray(BatchesMax)]
    private struct Ring
    {
        private BatchMetadata _element;
    }
}
