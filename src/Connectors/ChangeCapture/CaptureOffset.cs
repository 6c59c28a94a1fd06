using System.Text.Json;

namespace Platform.Connectors.ChangeCapture;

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
    private const string SnapshotEarlier = "snapshot_earlier_tables";
    private const string SnapshotOrder = "snapshot_order";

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
            if (Text(SnapshotTable) is not { } table)
                return null;
            return new SnapshotMark(table, [.. key]) { Earlier = Text(SnapshotEarlier), Order = Text(SnapshotOrder) };
        }
    }

    protected OffsetMap Entries { get; } = entries;

    /// <summary>The entries of an offset within a snapshot, apart from the position in the log and the key.</summary>
    public static (string Name, Value Value)[] InSnapshot(string table, string earlier, string order) =>
    [
        (Snapshot, "INITIAL"), (SnapshotCompleted, false), (SnapshotTable, table),
        (SnapshotEarlier, earlier), (SnapshotOrder, order),
    ];

    public List<SnapshotResumption> ReadResumptions() =>
        Entries[Resumptions].IsNull ? [] : JsonSerializer.Deserialize<List<SnapshotResumption>>(Entries[Resumptions].ToString())!;

    public string? Text(string name) => Entries[name].IsNull ? null : Entries[name].ToString();

    public long? Number(string name) => Entries[name].Kind == ValueKind.Integer ? Entries[name].AsInt64() : null;
}
