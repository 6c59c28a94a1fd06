namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>A position in the WAL. It has Debezium's entries, and further ones for resuming within a transaction.</summary>
internal sealed class PostgresOffset(OffsetMap entries) : CaptureOffset(entries)
{
    public const string Lsn = "lsn";
    public const string ProcessedLsn = "lsn_proc";

    /// <summary>The end of the last complete transaction.</summary>
    public const string CommitLsn = "lsn_commit";

    /// <summary>The commit record of the transaction that is partly delivered.</summary>
    public const string TransactionLsn = "lsn_tx";

    /// <summary>The last delivered record among those at <see cref="Lsn"/>. All rows that COPY writes to one page share an LSN.</summary>
    public const string Step = "lsn_step";

    public const string TransactionId = "txId";
    public const string Micros = "ts_usec";
    public const string MessageType = "messageType";

    /// <summary>Where streaming starts. The server sends each transaction that commits at or after this position.</summary>
    public long Start => Number(CommitLsn) ?? Number(Lsn)
        ?? throw new ConnectException($"The offset {Entries} is invalid: it needs a number as {Lsn} or {CommitLsn}. Correct or reset the offsets.");

    /// <summary>The position up to which the server's WAL has caused records.</summary>
    public long Reached => Math.Max(Start, Number(TransactionLsn) + 1 ?? 0);

    /// <summary>The furthest position that a connector with this offset can have confirmed. Debezium also confirms positions within transactions.</summary>
    public long Confirmable => Number(TransactionLsn) is null ? Math.Max(Start, Number(Lsn) ?? 0) : Start;
}
