using System.Text.Json;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>The last row that a snapshot has delivered.</summary>
/// <param name="Table">The table, with its schema.</param>
/// <param name="Key">The primary key as text. It is empty if the table has none, and the table is then read again.</param>
internal sealed record SnapshotMark(string Table, string[] Key);

/// <summary>A snapshot was interrupted after <paramref name="After"/>, and the remaining rows were read as of <paramref name="Lsn"/>.</summary>
internal sealed record SnapshotResumption(SnapshotMark After, long Lsn);

/// <summary>A stored offset. It has Debezium's entries, and further ones for resuming within a transaction or a snapshot.</summary>
internal sealed class PostgresOffset(OffsetMap entries)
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
    public const string Snapshot = "snapshot";
    public const string SnapshotCompleted = "snapshot_completed";
    public const string SnapshotTable = "snapshot_table";
    public const string SnapshotKeyPrefix = "snapshot_key_";
    public const string Resumptions = "snapshot_resumptions";

    /// <summary>Where streaming starts. The server sends each transaction that commits at or after this position.</summary>
    public long Start => Number(CommitLsn) ?? Number(Lsn)
        ?? throw new ConnectException($"The offset {entries} is invalid: it needs a number as {Lsn} or {CommitLsn}. Correct or reset the offsets.");

    /// <summary>The furthest position that a connector with this offset can have confirmed. Debezium also confirms positions within transactions.</summary>
    public long Confirmable => Number(TransactionLsn) is null ? Math.Max(Start, Number(Lsn) ?? 0) : Start;

    public bool IsInSnapshot => !entries[Snapshot].IsNull && entries[Snapshot] != false && entries[SnapshotCompleted] != true
        && entries["last_snapshot_record"] != true;

    public SnapshotMark? Mark => entries[SnapshotTable].IsNull ? null : new(entries[SnapshotTable].ToString(),
        [.. Enumerable.Range(0, int.MaxValue).Select(index => entries[$"{SnapshotKeyPrefix}{index}"]).TakeWhile(key => !key.IsNull).Select(key => key.ToString())]);

    public List<SnapshotResumption> ReadResumptions() =>
        entries[Resumptions].IsNull ? [] : JsonSerializer.Deserialize<List<SnapshotResumption>>(entries[Resumptions].ToString())!;

    public long? Number(string name) => entries[name].Kind == ValueKind.Integer ? entries[name].AsInt64() : null;
}
