namespace Platform.Connectors.ChangeCapture.Incremental;

/// <summary>Rows that wait until the stream reaches the watermark. They follow the log's changes meanwhile.</summary>
/// <remarks>The rows may already include some of those changes. Applying them again is harmless, because each column
/// ends with the last value that was written to it.</remarks>
internal sealed class Chunk(SourceTable table)
{
    private readonly List<(string[] Key, Value[]? Row)> _rows = [];
    private readonly Dictionary<string[], int> _indexByIdentity = new(KeyComparer);

    public static EqualityComparer<string[]> KeyComparer { get; } = EqualityComparer<string[]>.Create(
        (left, right) => left.AsSpan().SequenceEqual(right), key => key.Aggregate(0, HashCode.Combine));

    public SourceTable Table => table;

    /// <summary>The rows with their keys in the order of the scan. A deleted row is null.</summary>
    public IReadOnlyList<(string[] Key, Value[]? Row)> Rows => _rows;

    /// <summary>Whether the query has no further rows.</summary>
    public bool IsLast { get; set; } = true;

    /// <summary>The entries of <see cref="TableScan.Moved"/> that this chunk settles; null for a key range.</summary>
    public HashSet<string[]>? Moved { get; set; }

    public bool Contains(string[] identity) => _indexByIdentity.ContainsKey(identity);

    public void Add(string[] identity, string[] key, Value[] row)
    {
        _indexByIdentity.Add(identity, _rows.Count);
        _rows.Add((key, row));
    }

    public void Remove(string[] identity)
    {
        if (_indexByIdentity.Remove(identity, out var index))
            _rows[index] = (_rows[index].Key, null);
    }

    /// <summary>Applies an update. Returns false if the log lacks one of the chunk's columns.</summary>
    public bool TryUpdate(string[] identity, SourceTable logged, Value[] after)
    {
        if (!_indexByIdentity.TryGetValue(identity, out var index))
            return true;
        var row = _rows[index].Row!;
        for (var column = 0; column < row.Length; column++)
        {
            var source = logged.IndexOf(table.Columns[column]);
            if (source < 0)
                return false;
            if (after[source].Kind != ValueKind.Absent)
                row[column] = after[source];
        }
        return true;
    }
}
