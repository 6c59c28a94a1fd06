using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>The tables of the current transaction. The binlog repeats a table's map in each transaction, so unchanged maps are not parsed again.</summary>
internal sealed class BinlogTables(CaptureSettings settings, MySqlCatalog catalog, BinlogPosition position, Dictionary<int, string> charsets)
{
    // A table that is not captured is null.
    private readonly Dictionary<TableId, Entry?> _byName = [];
    private readonly Dictionary<long, Entry?> _byId = [];

    public Entry? this[long id] => _byId.TryGetValue(id, out var entry)
        ? entry
        : throw new ConnectException($"The offset {position.Transaction} is not the start of a transaction. Correct or reset the connector's offsets.");

    public void EndTransaction() => _byId.Clear();

    /// <summary>Forgets the defaults that were read from the catalog.</summary>
    public void OnSchemaChange() => _byName.Clear();

    public async ValueTask MapAsync(PacketReader body, CancellationToken cancellation)
    {
        var id = body.Unsigned(6);
        body.Take(2);
        var table = new TableId(ReadName(body), ReadName(body));
        var bytes = body.Rest;
        if (!_byName.TryGetValue(table, out var entry) || (entry is not null && !entry.Map.Span.SequenceEqual(bytes.Span)))
            _byName[table] = entry = catalog.Captures(table) ? await DescribeAsync(table, bytes, cancellation) : null;
        _byId[id] = entry;
    }

    private static string ReadName(PacketReader body) => body.Text(body.Byte() + 1)[..^1];

    private async Task<Entry> DescribeAsync(TableId table, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        var map = new TableMap(table, new PacketReader(bytes), catalog.IsMariaDb, charsets);
        var current = await catalog.ReadColumnsAsync(table, cancellation);
        foreach (var stored in map.Columns)
        {
            var logged = stored.Column;
            if (current.Find(column => column.Name == logged.Name) is { } known)
                logged = WithCatalog(stored, known);
            stored.Column = logged.Type == "tinyint" && position.BooleanColumns.Contains($"{table}.{logged.Name}") ? logged with { Type = "boolean" } : logged;
        }
        var described = MySqlTable.Create(settings, table, map.Columns.ConvertAll(stored => stored.Column), map.PrimaryKey, isSnapshot: false);
        return new Entry(bytes, map.Columns, described);
    }

    /// <summary>Adds what only the catalog knows. The catalog may be newer than the event, so it counts only if the type still fits.</summary>
    private static MySqlColumn WithCatalog(BinlogColumn stored, MySqlColumn known)
    {
        var logged = stored.Column;
        var isSameType = (logged.Type, known.Type, stored.Size) is ("binary", "uuid" or "inet6", 16) or ("binary", "inet4", 4)
            || (logged.Type is "text" or "blob" ? known.Type.EndsWith(logged.Type, StringComparison.Ordinal) : known.Type == logged.Type);
        if (!isSameType)
            return logged;
        return known with
        {
            IsOptional = logged.IsOptional,
            IsUnsigned = logged.IsUnsigned,
            Labels = logged.Labels,
            Length = logged.Length ?? known.Length,
            Scale = logged.Scale ?? known.Scale,
        };
    }

    internal sealed record Entry(ReadOnlyMemory<byte> Map, List<BinlogColumn> Columns, MySqlTable Table);
}
