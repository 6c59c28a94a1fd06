using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Writes the rows of a snapshot, each table in key order. Another task can resume after any row.</summary>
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
    private OffsetMap _tableOffset = new();
    private string[] _keyNames = [];
    private Queue<string> _pending = [];
    private string _earlier = mark?.Earlier ?? "";

    /// <summary>Stores the position before any row. A task that found no offset would start later in the log, and miss deletes of delivered rows.</summary>
    public void Begin()
    {
        if (mark is null)
            events.Checkpoint(new OffsetMap([.. position.Entries, .. CaptureOffset.InSnapshot("", "", "")]));
    }

    /// <summary>Returns the tables that are not complete, in the order in which they must be read.</summary>
    public List<T> Plan<T>(IEnumerable<T> tables, Func<T, TableId> idOf)
    {
        string NameOf(T table) => idOf(table).ToString();

        var byCompletion = tables.ToLookup(table => mark?.HasCompleted(NameOf(table)) == true);
        if (mark is { Earlier: null })
            _earlier = string.Concat(byCompletion[true].Select(table => SnapshotMark.Token(NameOf(table), true)));
        // An offset has room for one key, so the interrupted table comes first.
        List<T> pending = [.. byCompletion[false].OrderBy(table => NameOf(table) != mark?.Table)];
        _pending = new(pending.Select(NameOf));
        return pending;
    }

    /// <summary>Returns the key after which a table continues, or null to read all of it.</summary>
    public string[]? ResumeKey(SourceTable table) => mark?.IsWithin(table) == true ? mark.Key : null;

    public Task AddAsync(SourceTable table, Value[] row, CancellationToken cancellation)
    {
        Add(table, row);
        return events.Queue.WaitForRoomAsync(cancellation);
    }

    public void Add(SourceTable table, Value[] row)
    {
        var isSameTable = ReferenceEquals(_held?.Table, table);
        if (_held is { } held)
        {
            Write(held.Table, held.Row, isSameTable ? _marker : "last_in_data_collection", held.Offset);
            _marker = isSameTable ? "true" : "first_in_data_collection";
        }
        if (!isSameTable)
            StartTable(table);
        var key = new (string, Value)[_keyNames.Length];
        for (var index = 0; index < key.Length; index++)
            key[index] = (_keyNames[index], SourceTable.KeyText(row[table.Key[index]]));
        _held = (table, row, new OffsetMap(_tableOffset, key));
    }

    public void Complete()
    {
        if (_held is { } held)
            Write(held.Table, held.Row, "last", position);
        events.Checkpoint(position);
    }

    private void StartTable(SourceTable table)
    {
        if (_held is null && mark is { Table.Length: > 0 } && !mark.IsWithin(table) && !mark.HasAbandoned(mark.Table))
            _earlier += SnapshotMark.Token(mark.Table, isComplete: false);
        while (_pending.Peek() != table.Captured.Name)
            _earlier += SnapshotMark.Token(_pending.Dequeue(), isComplete: true);
        _keyNames = [.. table.Key.Select((_, index) => $"{CaptureOffset.SnapshotKeyPrefix}{index}")];
        var entries = CaptureOffset.InSnapshot(table.Captured.Name, _earlier, table.OrderOf(table.Key));
        _tableOffset = new OffsetMap(position, entries);
    }

    private void Write(SourceTable table, Value[] row, string marker, OffsetMap offset)
    {
        if (_source is not { } source || !ReferenceEquals(source.Table, table) || source.Marker != marker)
            _source = source = (table, marker, createSource(table.Captured.Id, marker));
        events.Read(table.Captured, row, source.Value, offset);
    }
}
