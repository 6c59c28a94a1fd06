using Platform.Client.Consuming;
using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Views;
using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Reading;

/// <summary>A record that the filter wants, and what was made of it.</summary>
internal readonly record struct Found<T>(int Partition, long Offset, long TimestampMs, int Size, T Item);

/// <summary>What is done with each record.</summary>
/// <param name="Filter">Which are wanted; null for all.</param>
/// <param name="Shape">Makes something that lasts out of one that is wanted.</param>
/// <param name="CommittedOnly">Leave out those of aborted transactions.</param>
internal sealed record RecordTask<T>(IRecordFilter? Filter, Func<RecordView, T> Shape, bool CommittedOnly);

/// <summary>Reads the records of one partition between two offsets, from old to new.</summary>
internal sealed class RangeReader<T>(int partition, RecordView view, RecordTask<T> task) : IDisposable
{
    private const int MaxDecompressedBytes = 256 * 1024 * 1024;

    /// <summary>Offset of the next record.</summary>
    public long Next { get; set; }

    /// <summary>Offset before which to stop.</summary>
    public long End { get; private set; }

    /// <summary>Records that were looked at.</summary>
    public long Records { get; private set; }

    /// <summary>Their bytes.</summary>
    public long Bytes { get; private set; }

    /// <summary>Time of the first record since <see cref="Begin"/>; null before it.</summary>
    public long? FirstTimestampMs { get; private set; }

    /// <summary>Time of the record that was looked at last; null before the first.</summary>
    public long? LastTimestampMs { get; private set; }

    /// <summary>Goes to another range.</summary>
    public void Begin(long next, long end) => (Next, End, FirstTimestampMs, LastTimestampMs) = (next, end, null, null);

    /// <summary>Looks at the records of an answer, from <see cref="Next"/> on.</summary>
    /// <param name="data">The answer; after a missing schema was loaded, the same again.</param>
    /// <param name="take">Given each record that is wanted; says whether to go on.</param>
    /// <param name="cancellation">Stops between two records.</param>
    /// <returns>The schema that must be loaded first, or null.</returns>
    public SchemaTag? Read(PartitionData data, Func<Found<T>, bool> take, CancellationToken cancellation)
    {
        var aborted = new AbortedTransactions(data.Aborted);
        foreach (var batch in RecordBatches.In(data.Records))
        {
            var isHidden = aborted.Hides(batch);
            if (batch.Header.NextOffset <= Next)
                continue;
            if (!batch.Header.IsControl && !(isHidden && task.CommittedOnly)
                && !ReadBatch(batch, MarkOf(data, isHidden), take, cancellation, out var missing))
                return missing;
            Next = Math.Min(End, Math.Max(Next, batch.Header.NextOffset));
            if (Next == End)
                return null;
        }
        return null;
    }

    public void Dispose() => view.Dispose();

    private static TransactionMark MarkOf(PartitionData data, bool isAborted) =>
        !data.IsStable ? TransactionMark.Undecided : isAborted ? TransactionMark.Aborted : TransactionMark.None;

    // False when the batch is not read to its end.
    private bool ReadBatch(
        RecordBatch batch, TransactionMark mark, Func<Found<T>, bool> take, CancellationToken cancellation, out SchemaTag? missing)
    {
        missing = null;
        foreach (var record in batch.Records(MaxDecompressedBytes))
        {
            if (record.Offset < Next)
                continue;
            if (record.Offset >= End)
                return true;
            cancellation.ThrowIfCancellationRequested();
            view.MoveTo(partition, record, mark);
            var isWanted = task.Filter?.Matches(view) != false;
            var item = isWanted && view.Missing is null ? task.Shape(view) : default;
            if ((missing = view.Missing) is not null)
                return false;
            Count(record);
            if (isWanted && !take(new Found<T>(partition, record.Offset, record.Timestamp, record.SizeInBytes, item!)))
                return false;
        }
        return true;
    }

    private void Count(in Record record)
    {
        FirstTimestampMs ??= record.Timestamp;
        (Next, LastTimestampMs) = (record.Offset + 1, record.Timestamp);
        Records++;
        Bytes += record.SizeInBytes;
    }
}
