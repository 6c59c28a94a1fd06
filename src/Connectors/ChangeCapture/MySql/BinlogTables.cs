using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.MySql;

/// <summary>The tables of the current transaction. The binlog repeats a table's map in each transaction, so unchanged maps are not parsed again.</summary>
internal sealed class BinlogTables(CaptureSettings settings, MySqlCatalog catalog, BinlogPosition position, Dictionary<int, string> charsets)
{
    private const string RowStart = "row_start";
    private const string RowEnd = "row_end";

    private readonly Dictionary<TableId, MappedTable> _byName = [];
    private readonly Dictionary<long, MappedTable> _byId = [];

    /// <summary>The key of each table's last changed row. It is kept only without GTIDs.</summary>
    public Dictionary<TableId, (MySqlTable Table, Value[] Key)> LastChanges { get; } = [];

    public MappedTable this[long id] => _byId.TryGetValue(id, out var entry)
        ? entry
        : throw new ConnectException($"The offset {position.Transaction} is not the start of a transaction. Correct or reset the connector's offsets.");

    public void EndTransaction() => _byId.Clear();

    /// <summary>Forgets the defaults that were read from the catalog.</summary>
    public void OnSchemaChange() => _byName.Clear();

    public void RememberChange(MySqlTable table, Value[]? row)
    {
        if (row is not null && table.PrimaryKey.Length > 0)
            LastChanges[table.Captured.Id] = (table, Array.ConvertAll(table.PrimaryKey, column => row[column]));
    }

    public async ValueTask MapAsync(BinlogEvent map, CancellationToken cancellation)
    {
        var body = new PacketReader(map.Body);
        var table = TableMap.ReadName(body);
        if (!_byName.TryGetValue(table, out var entry) || !entry.Map.Span.SequenceEqual(body.Rest.Span))
            _byName[table] = entry = await DescribeAsync(table, body.Rest, cancellation);
        _byId[map.TableNumber] = entry;
    }

    // These columns belong to MariaDB's long unique indexes and to MySQL's functional indexes.
    private static bool IsIndexColumn(string name) => name.StartsWith("DB_ROW_HASH_", StringComparison.Ordinal)
        || name.StartsWith("!hidden!", StringComparison.Ordinal);

    private async Task<MappedTable> DescribeAsync(
        TableId table, ReadOnlyMemory<byte> bytes, CancellationToken cancellation)
    {
        var map = new TableMap(table, new PacketReader(bytes), catalog.IsMariaDb, charsets);
        var current = await catalog.ReadColumnsAsync(table, cancellation);
        var hasHiddenPeriod = await HasHiddenPeriodAsync(table, map, current, cancellation);
        foreach (var stored in map.Columns)
        {
            stored.SetDecoder(
                stored.Charset is null ? null : await catalog.DecoderOfAsync(stored.Charset, cancellation));
            var name = stored.Column.Name;
            if (current.Find(column => column.Name == name) is { } known)
                stored.Column = WithCatalog(stored, known);
            else
                stored.IsHidden = IsIndexColumn(name) || (hasHiddenPeriod && name is RowStart or RowEnd);
            stored.Column = catalog.Booleans.Apply(table, stored.Column);
        }
        var visible = map.Columns.FindAll(stored => !stored.IsHidden).ConvertAll(stored => stored.Column);
        var missing = visible.Select(column => column.Name).Except(current.Select(column => column.Name))
            .Where(name => settings.Columns.Allows($"{table}.{name}") || map.PrimaryKey.Contains(name));
        await catalog.Access.CheckMissingAsync(table, missing, cancellation);
        var key = map.PrimaryKey.FindAll(name => visible.Exists(column => column.Name == name));
        var rowEnd = map.Columns.FindIndex(stored => stored
            is { IsHidden: true, Column.Name: RowEnd } or { Type: BinlogType.Timestamp, Column.IsRowEnd: true });
        return new(bytes, map.Columns, MySqlTable.Create(settings, table, visible, key, isSnapshot: false), rowEnd);
    }

    private async Task<bool> HasHiddenPeriodAsync(
        TableId table, TableMap map, List<MySqlColumn> current, CancellationToken cancellation)
    {
        var period = map.Columns.Count(stored => stored.Column is { Name: RowStart or RowEnd, Type: "timestamp" });
        if (!catalog.IsMariaDb || period != 2 || current.Exists(column => column.Name == RowEnd))
            return false;
        // The key still shows the versioning if the table was altered or dropped since.
        return map.PrimaryKey is [_, .., RowEnd] || await catalog.IsVersionedAsync(table, cancellation);
    }

    /// <summary>Adds what only the catalog knows. The catalog may be newer than the event, so it counts only if the type still fits.</summary>
    private static MySqlColumn WithCatalog(BinlogColumn stored, MySqlColumn known)
    {
        var logged = stored.Column;
        var isSameType = (logged.Type, known.Type, stored.Size) is ("binary", "uuid" or "inet6", 16) or ("binary", "inet4", 4)
            or ("varbinary", "vector", _)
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
}
