using Platform.Protocol.Records;

namespace Platform.Dashboard.History;

/// <summary>A record of the history topic. Its value is empty if its batch is corrupt.</summary>
internal sealed record HistoryRecord(long TimestampMs, ReadOnlyMemory<byte> Value);

/// <summary>
/// Finds records of one partition by ascending timestamps. It keeps the rest of each fetch, which on a small cluster
/// already has the next pages.
/// </summary>
internal sealed class HistoryCursor(HistoryLog log, HistoryLevel level)
{
    private const int MaxBatchBytes = 4 * HistoryPage.MaxBytes;

    private readonly Queue<HistoryRecord> _fetched = new();
    private long _soughtMs;
    private bool _isAtEnd;

    /// <summary>Whether the last fetch began at the log start offset, after retention had deleted records.</summary>
    public bool FollowsDeletedRecords { get; private set; }

    /// <summary>The first record with at least this timestamp, or null. Later duplicates are ignored.</summary>
    /// <exception cref="KafkaException">The partition cannot be read.</exception>
    public async Task<HistoryRecord?> SeekAsync(long timestampMs, CancellationToken cancellation)
    {
        ArgumentOutOfRangeException.ThrowIfLessThan(timestampMs, _soughtMs);
        _soughtMs = timestampMs;
        if (SkipToSought() is { } fetched)
            return fetched;
        if (_isAtEnd)
            return null;
        var offset = (await log.FindAsync(level, OffsetSpec.ForTimestamp(timestampMs), cancellation)).Offset;
        _isAtEnd = offset < 0;
        if (_isAtEnd)
            return null;
        var (batches, startOffset) = await log.FetchAsync(level, offset, cancellation);
        FollowsDeletedRecords = offset > 0 && offset == startOffset;
        Decode(batches);
        return SkipToSought() ?? new HistoryRecord(timestampMs, ReadOnlyMemory<byte>.Empty);
    }

    private HistoryRecord? SkipToSought()
    {
        while (_fetched.TryPeek(out var first) && first.TimestampMs < _soughtMs)
            _fetched.Dequeue();
        return _fetched.TryPeek(out var found) ? found : null;
    }

    private void Decode(ReadOnlyMemory<byte> batches)
    {
        try
        {
            foreach (var batch in RecordBatches.In(batches))
            {
                if (!batch.IsCrcValid)
                    return;
                foreach (var record in batch.Records(MaxBatchBytes))
                {
                    if (_fetched.Count > 0 || record.Timestamp >= _soughtMs)
                        _fetched.Enqueue(new HistoryRecord(record.Timestamp, record.Value?.ToArray()));
                }
            }
        }
        catch (CorruptRecordException)
        {
            // The seek that needs a record of this batch returns an empty value, which its caller reports.
        }
    }
}
