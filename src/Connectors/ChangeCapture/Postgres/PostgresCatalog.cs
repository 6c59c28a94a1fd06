using System.Text.RegularExpressions;
using Npgsql;
using Npgsql.Replication.PgOutput.Messages;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Reads tables and types from the system catalogs.</summary>
internal sealed partial class PostgresCatalog(NpgsqlConnection connection, CaptureSettings settings)
{
    private const string ColumnsQuery = """
        SELECT a.attname, a.atttypid, a.atttypmod, NOT a.attnotnull,
          CASE WHEN a.attgenerated = '' THEN pg_get_expr(d.adbin, d.adrelid) END,
          a.attnum, a.attgenerated <> '',
          '::' || format_type(a.atttypid, a.atttypmod) || coalesce(
            (SELECT format(' COLLATE %s.%I', o.collnamespace::regnamespace, o.collname) FROM pg_collation o WHERE o.oid = a.attcollation), ''),
          coalesce(has_column_privilege(a.attrelid, a.attnum, 'SELECT'), false)
        FROM pg_attribute a
          LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
        WHERE a.attrelid = $1::bigint::oid AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum
        """;

    // The best index for a record key comes first.
    private const string IndexesQuery = """
        SELECT (i.indkey::int2[])[0:i.indnkeyatts - 1]::int[], i.indisprimary, i.indisreplident
        FROM pg_index i JOIN pg_class c ON c.oid = i.indexrelid
        WHERE i.indrelid = $1::bigint::oid AND i.indisunique AND (i.indisvalid OR i.indisprimary)
          AND i.indpred IS NULL AND i.indexprs IS NULL
        ORDER BY i.indisprimary DESC, i.indisreplident DESC, c.relname
        """;

    private const string TypeQuery = """
        SELECT typname, typtype::text, typbasetype, typtypmod, CASE WHEN typcategory = 'A' AND typname LIKE '\_%' THEN typelem ELSE 0::oid END,
          ARRAY(SELECT enumlabel::text FROM pg_enum WHERE enumtypid = t.oid ORDER BY enumsortorder)
        FROM pg_type t WHERE oid = $1::bigint::oid
        """;

    // Types with a lower id are built in and never change.
    private const uint FirstUserOid = 16_384;

    private readonly PostgresTypes _types = new(settings);
    private readonly Dictionary<(uint Oid, int Modifier), PostgresType> _builtInTypes = [];

    // An incremental snapshot describes its table for each chunk. Its records should still share their schemas.
    private (string Definition, PostgresTable Table)? _last;

    /// <summary>Describes a table as it is now, with the columns and rows that the publication has.</summary>
    public async Task<PostgresTable> DescribeAsync(
        ListedTable table, bool includesGenerated, CancellationToken cancellation)
    {
        var (published, rowFilter) = await Publication.ReadFiltersAsync(connection, settings, table, cancellation);
        var current = await ReadAttributesAsync(table.Oid, cancellation);
        var attributes = current.FindAll(attribute =>
            published?.Contains(attribute.Number) ?? (includesGenerated || !attribute.IsGenerated));
        var indexes = await ReadIndexesAsync(table.Oid, attributes, cancellation);
        var key = RecordKeyOf(table.Id, indexes);
        var identity = IdentityOf(indexes);
        var definition =
            string.Join('\n', [table.Oid, table.Id, rowFilter, .. attributes, "", .. key, "", .. identity]);
        if (_last is { } last && last.Definition == definition)
            return last.Table;
        var described = await CreateAsync(table.Id, attributes, key, identity, cancellation);
        _last = (definition, described with { Oid = table.Oid, RowFilter = rowFilter ?? described.RowFilter });
        return _last.Value.Table;
    }

    /// <summary>Describes a table as it was at a place in the log. The log has names and types; the catalog adds nullability and defaults.</summary>
    public async Task<PostgresTable> DescribeAsync(RelationMessage relation, CancellationToken cancellation)
    {
        var id = new TableId(relation.Namespace, relation.RelationName);
        var current = await ReadAttributesAsync(relation.RelationId, cancellation);
        var attributes = new List<Attribute>();
        var identity = new List<Attribute>();
        var hasKeyFlags = relation.ReplicaIdentity != RelationMessage.ReplicaIdentitySetting.AllColumns;
        foreach (var column in relation.Columns)
        {
            var isKey = hasKeyFlags && column.Flags.HasFlag(RelationMessage.Column.ColumnFlags.PartOfKey);
            var known = current.Find(attribute => attribute.Name == column.ColumnName)
                ?? FindRenamed(current, relation, attributes.Count)
                ?? new Attribute(column.ColumnName, 0, -1, !isKey, null, 0, false, "", false);
            var defaultSql = known.Type == column.DataTypeId ? known.Default : null;
            attributes.Add(known with { Type = column.DataTypeId, Modifier = column.TypeModifier, Default = defaultSql });
            if (isKey)
                identity.Add(attributes[^1]);
        }
        var indexes = await ReadIndexesAsync(relation.RelationId, attributes, cancellation);
        if (identity.Count > 0)
        {
            // The log knows the index of that time, and the catalog knows the order of its columns.
            var isPrimary = relation.ReplicaIdentity == RelationMessage.ReplicaIdentitySetting.Default;
            var ordered = indexes.Find(index => index.Columns.ToHashSet().SetEquals(identity))?.Columns ?? identity;
            var place = isPrimary ? 0 : indexes.Count(index => index.IsPrimary);
            indexes.Insert(place, new UniqueIndex(ordered, isPrimary, IsReplicaIdentity: true));
        }
        if (current.Exists(attribute => attribute.IsGenerated))
            await RequireLoggedKeyAsync(id, relation.RelationId, current, attributes, cancellation);
        var table = await CreateAsync(id, attributes, RecordKeyOf(id, indexes), IdentityOf(indexes), cancellation);
        return table with { Oid = relation.RelationId };
    }

    // A renamed column keeps its number. The place in the log is that number unless earlier ones are missing.
    private static Attribute? FindRenamed(List<Attribute> current, RelationMessage relation, int place)
    {
        var column = relation.Columns[place];
        var found = current.Find(attribute => attribute.Number == place + 1 && attribute.Type == column.DataTypeId);
        if (found is null || found.IsGenerated || relation.Columns.Any(other => other.ColumnName == found.Name))
            return null;
        return found with { Name = column.ColumnName };
    }

    /// <summary>The columns that identify a row both in a query and in the old row of a change.</summary>
    private static List<Attribute> IdentityOf(List<UniqueIndex> indexes)
    {
        var candidates = indexes.Find(index => index.IsReplicaIdentity) is { } identity ? [identity] : indexes;
        return candidates.Select(index => index.Columns)
            .FirstOrDefault(columns => columns.TrueForAll(column => column.IsReadable && !column.IsOptional), []);
    }

    private List<Attribute> RecordKeyOf(TableId id, List<UniqueIndex> indexes)
    {
        // Masks do not apply to keys, so a unique index must not expose a column that values hide.
        bool IsShown(Attribute column) => !column.IsGenerated && settings.ShowsColumn(id, column.Name);

        // A delete has only the columns of the replica identity.
        var identity = indexes.Find(index => index.IsReplicaIdentity);
        bool IsUsable(Attribute column) => IsShown(column) && identity?.Columns.Contains(column) != false;

        return indexes.Find(index => index.IsPrimary || index.Columns.TrueForAll(IsUsable))?.Columns ?? [];
    }

    private async Task RequireLoggedKeyAsync(
        TableId id, uint oid, List<Attribute> current, List<Attribute> logged, CancellationToken cancellation)
    {
        var patterns = settings.KeyPatternsOf(id);
        var key = current.FindAll(column => NameFilter.Matches(patterns, column.Name));
        if (key.Count == 0)
            key = (await ReadIndexesAsync(oid, current, cancellation)).Find(index => index.IsPrimary)?.Columns ?? [];
        var missing = key.Find(column => column.IsGenerated && !logged.Exists(other => other.Number == column.Number));
        if (missing is null)
            return;
        throw new ConnectException($"The changes of {id} lack their record key, because the log omits the generated "
            + $"column {missing.Name}. Name other columns in {CaptureKeys.KeyColumns.Name}.");
    }

    private Task<List<Attribute>> ReadAttributesAsync(uint table, CancellationToken cancellation) => connection.QueryAsync(ColumnsQuery,
        row => new Attribute(row.GetString(0), row.GetFieldValue<uint>(1), row.GetInt32(2), row.GetBoolean(3),
            row.TextOrNull(4), row.GetInt16(5), row.GetBoolean(6), row.GetString(7), row.GetBoolean(8)),
        cancellation, (long)table);

    /// <summary>Reads the unique indexes whose columns are all among <paramref name="attributes"/>.</summary>
    private async Task<List<UniqueIndex>> ReadIndexesAsync(
        uint table, List<Attribute> attributes, CancellationToken cancellation)
    {
        var byNumber = attributes.ToLookup(attribute => attribute.Number);
        var indexes = await connection.QueryAsync(IndexesQuery,
            row => (Numbers: row.GetFieldValue<int[]>(0), IsPrimary: row.GetBoolean(1), IsIdentity: row.GetBoolean(2)),
            cancellation, (long)table);
        return indexes.FindAll(index => index.Numbers.All(byNumber.Contains)).ConvertAll(index => new UniqueIndex(
            [.. index.Numbers.Distinct().SelectMany(number => byNumber[number])], index.IsPrimary, index.IsIdentity));
    }

    private async Task<PostgresTable> CreateAsync(TableId id, List<Attribute> attributes, List<Attribute> key,
        List<Attribute> identity, CancellationToken cancellation)
    {
        var columns = new List<Column>();
        foreach (var attribute in attributes)
        {
            var type = await ResolveAsync(attribute.Type, attribute.Modifier, cancellation);
            var mapped = _types.Map(type);
            var (length, scale) = type.Name switch
            {
                "numeric" => PostgresText.NumericModifier(type.Modifier),
                "varchar" or "bpchar" => (PostgresText.TextLength(type.Modifier), null),
                _ => (null, null),
            };
            var defaultValue = mapped is null ? Value.Null : ParseDefault(attribute.Default, mapped);
            columns.Add(new Column(attribute.Name, type.Name, mapped, attribute.IsOptional) { Default = defaultValue, Length = length, Scale = scale });
        }
        var captured = new CapturedTable(settings, id, columns, [.. key.Select(attribute => attribute.Name)]);
        return new PostgresTable(captured, attributes.ConvertAll(attribute => attribute.Name),
            identity.ConvertAll(attributes.IndexOf), attributes.ConvertAll(attribute => attribute.Cast));
    }

    private async Task<PostgresType> ResolveAsync(uint oid, int modifier, CancellationToken cancellation)
    {
        if (_builtInTypes.TryGetValue((oid, modifier), out var cached))
            return cached;
        var rows = await connection.QueryAsync(TypeQuery, row => (Name: row.GetString(0), Kind: row.GetString(1), Base: row.GetFieldValue<uint>(2),
            BaseModifier: row.GetInt32(3), Item: row.GetFieldValue<uint>(4), Labels: row.GetFieldValue<string[]>(5)), cancellation, (long)oid);
        // The log can hold values of a type that was dropped since.
        if (rows is not [var found])
            return new PostgresType("text", -1);
        if (found.Kind == "d")
            return await ResolveAsync(found.Base, found.BaseModifier, cancellation);
        var type = new PostgresType(found.Name, modifier)
        {
            Item = found.Item == 0 ? null : await ResolveAsync(found.Item, modifier, cancellation),
            Labels = found.Kind == "e" ? found.Labels : null,
            IsRange = found.Kind is "r" or "m",
        };
        if (oid < FirstUserOid)
            _builtInTypes[(oid, modifier)] = type;
        return type;
    }

    private static Value ParseDefault(string? expression, ColumnType type)
    {
        if (expression is null || expression.StartsWith("NULL", StringComparison.Ordinal))
            return Value.Null;
        var literal = Literal().Match(expression);
        return literal.Success ? literal.Groups["text"].Value.Replace("''", "'", StringComparison.Ordinal) : type.Zero;
    }

    [GeneratedRegex("""^\(?('(?<text>([^']|'')*)'|(?<text>-?[0-9.]+|true|false))\)?(::[\w ."]+(\([0-9,]+\))?[\w ]*)*$""")]
    private static partial Regex Literal();

    private sealed record Attribute(
        string Name, uint Type, int Modifier, bool IsOptional, string? Default, int Number, bool IsGenerated,
        string Cast, bool IsReadable);

    private sealed record UniqueIndex(List<Attribute> Columns, bool IsPrimary, bool IsReplicaIdentity);
}
