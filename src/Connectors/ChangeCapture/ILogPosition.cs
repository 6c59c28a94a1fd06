using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>The records that one change can cause, in order. An offset includes the step, so a task can resume between any two of them.</summary>
internal enum ChangeStep
{
    Begin,
    Event,
    Tombstone,

    /// <summary>The create event of a row whose key has changed.</summary>
    NewKey,
}

/// <summary>The place of the current change in the database's log.</summary>
internal interface ILogPosition
{
    /// <summary>The id of the current transaction; null outside a transaction.</summary>
    string? TransactionId { get; }

    /// <summary>The time of the current change, in microseconds since 1970.</summary>
    long Micros { get; }

    /// <summary>Creates the <c>source</c> struct.</summary>
    StructValue Source(TableId table);

    /// <summary>Returns the offset after a record of the current change, or null if that record was delivered before a restart.</summary>
    OffsetMap? OffsetAfter(ChangeStep step);
}
