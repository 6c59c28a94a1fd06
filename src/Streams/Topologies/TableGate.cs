namespace Platform.Streams.Topologies;

/// <summary>The records of an input partition for which the table of a stream-table join is complete.</summary>
internal sealed class TableGate(Step join)
{
    public Step Join => join;

    /// <summary>The table has all rows that were produced before the records below this offset.</summary>
    public long Offset { get; set; }

    /// <summary>The table has all rows whose timestamps are before this time.</summary>
    public long Time { get; set; } = -1;

    public bool Admits(long offset, long timestamp) => offset < Offset || timestamp < Time;
}
