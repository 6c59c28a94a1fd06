using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Reading;

/// <summary>One partition of a search: what was found in it and is not on the page yet, and how far it was read.</summary>
internal abstract class Lane<T>(int partition, LogRange range, RangeReader<T> reader, LaneLimits limits) : IDisposable
{
    private const int MaxFailures = 5;
    private const int MaxEmptyAnswers = 1_000;

    private int _failures;
    private int _emptyAnswers;

    /// <summary>The partition.</summary>
    public int Partition => partition;

    /// <summary>Records that wait for their place on the page.</summary>
    public Queue<Found<T>> Ready { get; } = new();

    /// <summary>Why the partition is not read on, or null.</summary>
    public string? Problem { get; private set; }

    /// <summary>True when nothing more is to be read.</summary>
    public bool IsDone => Problem is not null || IsAtEnd;

    /// <summary>Records that were looked at.</summary>
    public long Records => reader.Records;

    /// <summary>Their bytes.</summary>
    public long Bytes => reader.Bytes;

    /// <summary>Where to ask next.</summary>
    public FetchFrom NextFetch => new(partition, reader.Next, reader.Next < range.StableEnd);

    /// <summary>Where the next page begins in this partition.</summary>
    public abstract long Position { get; }

    /// <summary>What was read of it.</summary>
    public abstract PartitionCoverage Coverage { get; }

    /// <summary>True when a record of this time has its place before all that is not read yet.</summary>
    public abstract bool IsBeyond(long timestampMs);

    protected abstract bool IsAtEnd { get; }

    protected RangeReader<T> Reader => reader;

    protected LaneLimits Limits => limits;

    protected LogRange Range => range;

    /// <summary>Looks at an answer.</summary>
    /// <returns>A schema that must be loaded before the same answer is given again, or null.</returns>
    public SchemaTag? Accept(PartitionData data, CancellationToken cancellation)
    {
        if (data.Error != ErrorCode.None)
            return Fail(data);
        if (data.Records.IsEmpty)
            return SkipEmpty(data);
        (_failures, _emptyAnswers) = (0, 0);
        try
        {
            return Look(data, cancellation);
        }
        catch (CorruptRecordException error)
        {
            Problem = error.Message;
            return null;
        }
    }

    public void Dispose() => reader.Dispose();

    protected abstract SchemaTag? Look(PartitionData data, CancellationToken cancellation);

    private SchemaTag? Fail(PartitionData data)
    {
        if (data.Error == ErrorCode.OffsetOutOfRange && reader.Next < data.Start)
            reader.Next = data.Start;                                   // older records were deleted meanwhile
        else if (!data.Error.IsRetriable() || ++_failures > MaxFailures)
            Problem = data.Error.Describe();
        return null;
    }

    // An answer that is full has nothing of the last partitions; they come first the next time.
    private SchemaTag? SkipEmpty(PartitionData data)
    {
        if (data.End <= reader.Next)
            Problem = "the log was truncated during the scan";
        else if (++_emptyAnswers > MaxEmptyAnswers)
            Problem = "the leader returned no records below the log end offset";
        return null;
    }
}

/// <summary>What a lane may keep, so that a topic of many partitions takes no more memory than one of few.</summary>
/// <param name="Records">Records that may wait.</param>
/// <param name="Bytes">Their bytes.</param>
internal sealed record LaneLimits(int Records, long Bytes);
