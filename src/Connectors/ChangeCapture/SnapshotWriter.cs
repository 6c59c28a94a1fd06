using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Writes the rows of a snapshot, which come in the order of table name and primary key. Another task can resume after any of them.</summary>
/// <param name="events">The writer of the records.</param>
/// <param name="position">The offset at which streaming will start.</param>
/// <param name="mark">The last row that an earlier task has delivered.</param>
/// <param name="createSource">Creates the <c>source</c> struct for a table and a <c>snapshot</c> marker.</param>
internal sealed class SnapshotWriter(EventWriter events, OffsetMap position, SnapshotMark? mark, Func<TableId, string, StructValue> createSource)
{
    // One row is held back, because its marker says whether it is the last.
    private (SourceTable Table, Value[] Row, OffsetMap Offset)? _held;
    private string _marker = mark is { Table.Length: > 0 } ? "true" : "first";
    private (SourceTable Table, string Marker, StructValue Value)? _source;
    private (string Name, Value Value)[] _offset = [];

    /// <summary>Stores the position before any row. A task that found no offset would start later in the log, and miss deletes of delivered rows.</summary>
    public void Begin()
    {
        if (mark is null)
            events.Checkpoint(new OffsetMap([.. position.Entries, .. CaptureOffset.InSnapshot("")]));
    }

    public bool IsPending(TableId table) => string.CompareOrdinal(table.ToString(), mark?.Table) >= 0;

    /// <summary>Returns the key after which a table continues, or null to read all of it.</summary>
    public string[]? ResumeKey(SourceTable table) =>
        mark?.Table == table.Captured.Name && table.Key.Count > 0 && mark.Key.Length == table.Key.Count ? mark.Key : null;

    public Task AddAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        var isSameTable = ReferenceEquals(_held?.Table, table);
        if (_held is { } held)
        {
            Write(held.Table, held.Row, isSameTable ? _marker : "last_in_data_collection", held.Offset);
            _marker = isSameTable ? "true" : "first_in_data_collection";
        }
        if (!isSameTable)
        {
            var key = table.Key.Select((_, index) => ($"{CaptureOffset.SnapshotKeyPrefix}{index}", Value.Null));
            _offset = [.. key, .. position.Entries, .. CaptureOffset.InSnapshot(table.Captured.Name)];
        }
        var entries = _offset[..];
        for (var index = 0; index < table.Key.Count; index++)
            entries[index].Value = SourceTable.KeyText(row[table.Key[index]]);
        _held = (table, row, new OffsetMap(entries));
        return events.Queue.WaitForRoomAsync(cancellation);
    }

    public void Complete()
    {
        if (_held is { } held)
            Write(held.Table, held.Row, "last", position);
        events.Checkpoint(position);
    }

    private void Write(SourceTable table, Value[] row, string marker, OffsetMap offset)
    {
        if (_source is not { } source || !ReferenceEquals(source.Table, table) || source.Marker != marker)
            _source = source = (table, marker, createSource(table.Captured.Id, marker));
        events.Read(table.Captured, row, source.Value, offset);
    }
}
