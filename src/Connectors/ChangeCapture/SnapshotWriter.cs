using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Writes the rows of a snapshot. It holds one row back, because a row's <c>snapshot</c> marker says whether it is the last.</summary>
/// <param name="events">The writer of the records.</param>
/// <param name="createSource">Creates the <c>source</c> struct for a table and a marker.</param>
/// <param name="isResumed">Whether an earlier task has delivered the first row.</param>
internal sealed class SnapshotWriter(EventWriter events, Func<TableId, string, StructValue> createSource, bool isResumed)
{
    private (CapturedTable Table, Value[] Row, OffsetMap Offset)? _held;
    private string _marker = isResumed ? "true" : "first";
    private (CapturedTable Table, string Marker, StructValue Value)? _source;

    public void Add(CapturedTable table, Value[] row, OffsetMap offset)
    {
        if (_held is { } held)
        {
            var isSameTable = held.Table == table;
            Write(held.Table, held.Row, isSameTable ? _marker : "last_in_data_collection", held.Offset);
            _marker = isSameTable ? "true" : "first_in_data_collection";
        }
        _held = (table, row, offset);
    }

    /// <summary>Writes the last row with the offset at which streaming starts.</summary>
    public void Complete(OffsetMap offset)
    {
        if (_held is { } held)
            Write(held.Table, held.Row, "last", offset);
        else
            events.Advance(offset);
    }

    private void Write(CapturedTable table, Value[] row, string marker, OffsetMap offset)
    {
        if (_source is not { } source || source.Table != table || source.Marker != marker)
            _source = source = (table, marker, createSource(table.Id, marker));
        events.Read(table, row, source.Value, offset);
    }
}
