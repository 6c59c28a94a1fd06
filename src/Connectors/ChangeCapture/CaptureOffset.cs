using System.Text.Json;

namespace Platform.Connectors.ChangeCapture;

/// <summary>The last row that a snapshot has delivered.</summary>
/// <param name="Table">The table, with its schema. It is empty before the first row.</param>
/// <param name="Key">The primary key as text. It is empty if the table has none, and the table is then read again.</param>
internal sealed record SnapshotMark(string Table, string[] Key);

/// <summary>A snapshot was interrupted after <paramref name="After"/>, and the remaining rows were read as of <paramref name="Position"/> in the log.</summary>
internal sealed record SnapshotResumption(SnapshotMark After, long Position);

/// <summary>A stored offset. It has Debezium's entries, and further ones for resuming within a snapshot.</summary>
internal class CaptureOffset(OffsetMap entries)
{
    public const string SnapshotKeyPrefix = "snapshot_key_";
    public const string Resumptions = "snapshot_resumptions";

    private const string Snapshot = "snapshot";
    private const string SnapshotCompleted = "snapshot_completed";
    private const string SnapshotTable = "snapshot_table";

    public bool IsInSnapshot => !Entries[Snapshot].IsNull && Entries[Snapshot] != false && Entries[SnapshotCompleted] != true
        && Entries["last_snapshot_record"] != true;

    /// <summary>Null outside a snapshot, and in an offset that Debezium has stored.</summary>
    public SnapshotMark? Mark
    {
        get
        {
            var key = new List<string>();
            while (Entries[$"{SnapshotKeyPrefix}{key.Count}"] is { IsNull: false } part)
                key.Add(part.ToString());
            return Entries[SnapshotTable].IsNull ? null : new SnapshotMark(Entries[SnapshotTable].ToString(), [.. key]);
        }
    }

    protected OffsetMap Entries { get; } = entries;

    /// <summary>The entries of an offset within a snapshot, apart from the position in the log and the key.</summary>
    public static (string Name, Value Value)[] InSnapshot(string table) => [(Snapshot, "INITIAL"), (SnapshotCompleted, false), (SnapshotTable, table)];

    public List<SnapshotResumption> ReadResumptions() =>
        Entries[Resumptions].IsNull ? [] : JsonSerializer.Deserialize<List<SnapshotResumption>>(Entries[Resumptions].ToString())!;

    public long? Number(string name) => Entries[name].Kind == ValueKind.Integer ? Entries[name].AsInt64() : null;
}
