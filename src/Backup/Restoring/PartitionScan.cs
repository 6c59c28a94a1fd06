using Platform.Backup.Format;
using Platform.Client.Consuming;

namespace Platform.Backup.Restoring;

/// <summary>The records that one transaction wrote to one partition.</summary>
internal readonly record struct TransactionPart(long ProducerId, short Epoch, long FirstOffset, long LastOffset);

/// <summary>Reads the batches of a partition in order, and finds where the restore ends and how each transaction ended here.</summary>
/// <remarks>With KIP-890, a commit marker has a higher epoch than its records, and no other transaction of the producer uses their epoch.
/// Such a transaction is called identified here: <see cref="CommittedRecords"/> can match its parts across partitions.</remarks>
internal sealed class PartitionScan(PartitionEntry entry, long? untilMs)
{
    private readonly Dictionary<long, TransactionPart> _open = [];
    private bool _hasFoundEnd;
    private bool _hasGaps;
    private long _nextOffset = entry.StartOffset;

    public PartitionEntry Entry => entry;

    /// <summary>The log end offset after the restore.</summary>
    public long EndOffset { get; private set; } = entry.EndOffset;

    /// <summary>An identified transaction with a record at or after this offset is not restored.</summary>
    public long TransactionLimit => Math.Min(EndOffset, entry.ProgressOffset ?? long.MaxValue);

    /// <summary>
    /// Whether a transaction that is not identified was committed here so close to the end that its other markers can
    /// be missing.
    /// </summary>
    public bool HasUnprovenCommit { get; private set; }

    public bool HasTransactions { get; private set; }

    /// <summary>Whether compaction can have removed a restored key's value for one that is after the time.</summary>
    public bool MayLackKeys => _hasFoundEnd && _hasGaps;

    /// <summary>The smallest maximum timestamp of the restored batches, or null if there is none.</summary>
    public long? OldestTimestamp { get; private set; }

    /// <summary>Parts that are aborted, or that were committed after the end and are not identified.</summary>
    public List<TransactionPart> Uncommitted { get; } = [];

    /// <summary>Identified parts whose commit marker is too late to prove that the whole transaction is restored.</summary>
    public List<TransactionPart> CommittedLate { get; } = [];

    /// <summary>Parts without a marker in the backup.</summary>
    public IEnumerable<TransactionPart> Open => _open.Values;

    /// <summary>By producer id, the epoch of the last identified transaction that was committed in time.</summary>
    public Dictionary<long, short> CommittedEpochs { get; } = [];

    /// <summary>The identified, committed transactions that have records after the end.</summary>
    public EpochRanges Incomplete { get; } = new();

    public void Add(RecordBatch batch)
    {
        var header = batch.Header;
        if (!_hasFoundEnd && header.MaxTimestamp > untilMs && header.NextOffset > entry.StartOffset)
            FindEnd(batch);
        if (_nextOffset < EndOffset && header.NextOffset > entry.StartOffset)
            _hasGaps |= header.BaseOffset > _nextOffset || header.RecordCount <= header.LastOffsetDelta;
        _nextOffset = Math.Max(_nextOffset, header.NextOffset);
        if (header.IsControl)
        {
            if (_open.Remove(header.ProducerId, out var ended))
                OnMarker(ended, batch);
            return;
        }
        if (header.MaxTimestamp >= 0 && header.NextOffset > entry.StartOffset && header.BaseOffset < EndOffset)
            OldestTimestamp = Math.Min(OldestTimestamp ?? long.MaxValue, header.MaxTimestamp);
        if (!header.IsTransactional || header.RecordCount == 0)
            return;
        HasTransactions = true;
        var first = _open.TryGetValue(header.ProducerId, out var part) ? part.FirstOffset : header.BaseOffset;
        _open[header.ProducerId] = new TransactionPart(header.ProducerId, header.ProducerEpoch, first, header.LastOffset);
    }

    private void FindEnd(RecordBatch batch)
    {
        batch.EnsureValidCrc("the file");
        foreach (var record in batch.Records(RecordFileReader.MaxDecompressedBytes))
        {
            if (record.Timestamp > untilMs && record.Offset >= entry.StartOffset)
            {
                EndOffset = record.Offset;
                _hasFoundEnd = true;
                return;
            }
        }
    }

    private void OnMarker(TransactionPart part, RecordBatch marker)
    {
        marker.EnsureValidCrc("the file");
        // Compaction empties a marker only after it has removed all records of the transaction.
        var isCommit = marker.Header.RecordCount > 0 && !AbortedTransactions.IsAbortMarker(marker);
        var isIdentified = isCommit && marker.Header.ProducerEpoch > part.Epoch;
        if (isIdentified && part.LastOffset >= TransactionLimit)
            Incomplete.Add(part.ProducerId, part.Epoch);
        if (part.FirstOffset >= EndOffset)
            return;
        var offset = marker.Header.BaseOffset;
        if (isIdentified && offset < Math.Min(EndOffset, entry.CommitOffset))
            CommittedEpochs[part.ProducerId] = part.Epoch;
        else if (isIdentified)
            CommittedLate.Add(part);
        else if (!isCommit || offset >= EndOffset)
            Uncommitted.Add(part);
        else if (offset >= entry.CommitOffset)
            HasUnprovenCommit = true;
    }
}
