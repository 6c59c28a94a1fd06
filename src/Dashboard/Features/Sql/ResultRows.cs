using System.Text.Json.Nodes;
using Platform.Dashboard.Features.Messages;
using Platform.Sql.Remote;

namespace Platform.Dashboard.Features.Sql;

/// <summary>How the rows of a result relate to each other.</summary>
public enum ResultMode
{
    /// <summary>A finite result, in its order.</summary>
    List,

    /// <summary>The records of a stream, the latest first.</summary>
    Stream,

    /// <summary>The current rows of a table. A change updates its row in place.</summary>
    Table,

    /// <summary>The changes of a table whose key is not selected, the latest first.</summary>
    Changelog,
}

/// <summary>A column of a result.</summary>
public sealed record ResultColumn(string Name, string Type = "", bool IsKey = false);

/// <summary>A row of a result. It keeps its id when it is updated. A null cell is SQL's null.</summary>
internal sealed record ResultRow(long Id, string?[] Cells, bool IsTombstone, string? Key);

/// <summary>The bounded rows of one result. One thread adds rows while another renders them.</summary>
public sealed class ResultRows
{
    internal const int MaxRows = 500;
    internal const int MaxColumns = 100;
    internal const int MaxCellLength = 1_000;

    /// <summary>A browser takes seconds to lay out a much larger table.</summary>
    internal const int MaxCells = 10_000;

    private readonly Lock _lock = new();
    private readonly LinkedList<ResultRow> _rows = [];
    private readonly Dictionary<string, LinkedListNode<ResultRow>> _rowsByKey = [];
    private readonly int[] _keyIndexes;

    internal ResultRows(IReadOnlyList<ResultColumn> columns, ResultMode mode)
    {
        Columns = [.. columns.Take(MaxColumns)];
        HasMoreColumns = columns.Count > MaxColumns;
        Mode = mode;
        _keyIndexes = [.. columns.Index().Where(static column => column.Item.IsKey).Select(static column => column.Index)];
    }

    internal IReadOnlyList<ResultColumn> Columns { get; }

    internal bool HasMoreColumns { get; }

    internal int RowLimit => Math.Min(MaxRows, MaxCells / Math.Max(1, Columns.Count));

    internal ResultMode Mode { get; }

    /// <summary>The number of rows and changes so far.</summary>
    internal long Received { get; private set; }

    /// <summary>Whether rows were left out because of <see cref="RowLimit"/>.</summary>
    internal bool IsTruncated { get; private set; }

    internal static ResultRows Of(IEnumerable<string> headings, IEnumerable<JsonNode?[]> rows)
    {
        var result = new ResultRows([.. headings.Select(static heading => new ResultColumn(heading))], ResultMode.List);
        foreach (var row in rows)
            result.Add(row);
        return result;
    }

    internal ResultRow[] Snapshot()
    {
        lock (_lock)
            return [.. _rows];
    }

    internal void Add(IList<JsonNode?> values, bool isTombstone = false)
    {
        var key = Mode == ResultMode.Table ? KeyOf(values) : null;
        string?[] cells = [.. Enumerable.Range(0, Columns.Count).Select(index => CellOf(values.ElementAtOrDefault(index)))];
        lock (_lock)
        {
            var row = new ResultRow(++Received, cells, isTombstone, key);
            if (key is not null && _rowsByKey.TryGetValue(key, out var existing))
                Update(existing, row);
            else if (key is null || !isTombstone)
                Insert(row);
        }
    }

    private static string? CellOf(JsonNode? value)
    {
        if (value is null)
            return null;
        var text = EntityText.Of(value);
        if (text.Length > MaxCellLength)
            text = text[..(char.IsHighSurrogate(text[MaxCellLength - 1]) ? MaxCellLength - 1 : MaxCellLength)] + "…";
        return VisibleText.Of(text);
    }

    private string KeyOf(IList<JsonNode?> values) =>
        string.Join(',', _keyIndexes.Select(index => values.ElementAtOrDefault(index)?.ToJsonString(EntityText.Json)));

    private void Update(LinkedListNode<ResultRow> existing, ResultRow row)
    {
        if (row.IsTombstone)
            Remove(existing);
        else
            existing.Value = row with { Id = existing.Value.Id };
    }

    private void Insert(ResultRow row)
    {
        var node = Mode == ResultMode.List ? _rows.AddLast(row) : _rows.AddFirst(row);
        if (row.Key is not null)
            _rowsByKey[row.Key] = node;
        if (_rows.Count <= RowLimit)
            return;
        Remove(_rows.Last!);
        IsTruncated = true;
    }

    private void Remove(LinkedListNode<ResultRow> node)
    {
        _rows.Remove(node);
        if (node.Value.Key is { } key)
            _rowsByKey.Remove(key);
    }
}
