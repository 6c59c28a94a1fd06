namespace Platform.Streams.Topologies;

/// <summary>The records of an input partition for which the table of a stream-table join is complete.</summary>
internal sealed class TableGate(Step join)
{
    public Step Join => join;

    /// <summary>The table has all rows that were produced before the records below this offset.</summary>
    public long Offset { get; set; }

    /// <summary>The offset that the gate will have after the lookups that are in flight.</summary>
    public long RequestedOffset { get; set; }
}
