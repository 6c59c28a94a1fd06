using Platform.Streams.State;

namespace Platform.Streams.Operators;

/// <summary>The counters of an application. Tasks on several threads share them.</summary>
internal sealed class ProcessingCounters
{
    private long _late;
    private long _processed;
    private long _read;
    private long _skipped;
    private long _written;

    public long Late => Volatile.Read(ref _late);

    public long Processed => Volatile.Read(ref _processed);

    public long Skipped => Volatile.Read(ref _skipped);

    /// <summary>The processed records, except those of repartition topics.</summary>
    public long Read => Volatile.Read(ref _read);

    /// <summary>The results, except those for repartition topics.</summary>
    public long Written => Volatile.Read(ref _written);

    public void CountRead(int records) => Interlocked.Add(ref _read, records);

    public void CountWritten(int records) => Interlocked.Add(ref _written, records);

    public void CountLate() => Interlocked.Increment(ref _late);

    public void CountProcessed(int records) => Interlocked.Add(ref _processed, records);

    public void CountSkipped() => Interlocked.Increment(ref _skipped);
}

/// <summary>Everything that a stateful operator gets from its task.</summary>
/// <param name="State">The operator's own state.</param>
/// <param name="Counters">Counts late records.</param>
/// <param name="CoalescesUpdates">Whether a table sends only the last update of each key before a commit.</param>
internal sealed record OperatorContext(OperatorState State, ProcessingCounters Counters, bool CoalescesUpdates)
{
    /// <summary>The clock of an operator that has a watermark.</summary>
    public StreamClock? Clock { get; init; }

    /// <summary>If set, a table coalesces only updates within this much event time, and never a row's first.</summary>
    public long? VersionIntervalMs { get; init; }
}
