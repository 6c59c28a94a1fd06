using System.Text.RegularExpressions;
using Npgsql;
using Npgsql.Replication.PgOutput.Messages;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Reads tables and types from the system catalogs.</summary>
internal sealed partial class PostgresCatalog(NpgsqlConnection connection, CaptureSettings settings)
{
    private const string TablesQuery = """
        SELECT c.oid, n.nspname, c.relname, c.relkind = 'p', c.relispartition, c.relreplident::text
        FROM pg_class c JOIN pg_namespace n ON n.oid = c.relnamespace
        WHERE c.relkind IN ('r', 'p') AND c.relpersistence = 'p' AND n.nspname NOT IN ('pg_catalog', 'information_schema')
          AND (n.nspname, c.relname) <> ('public', 'spatial_ref_sys')
        """;

    private const string ColumnsQuery = """
        SELECT a.attname, a.atttypid, a.atttypmod, NOT a.attnotnull,
          CASE WHEN a.attgenerated = '' THEN pg_get_expr(d.adbin, d.adrelid) END,
          (SELECT k.n FROM unnest(i.indkey) WITH ORDINALITY k(attnum, n) WHERE k.attnum = a.attnum AND k.n <= i.indnkeyatts),
          '::' || format_type(a.atttypid, a.atttypmod) || coalesce(
            (SELECT format(' COLLATE %s.%I', o.collnamespace::regnamespace, o.collname) FROM pg_collation o WHERE o.oid = a.attcollation), ''),
          c.relreplident IN ('d', 'f')
        FROM pg_attribute a JOIN pg_class c ON c.oid = a.attrelid
          LEFT JOIN pg_attrdef d ON d.adrelid = a.attrelid AND d.adnum = a.attnum
          LEFT JOIN pg_index i ON i.indrelid = a.attrelid AND i.indisprimary
        WHERE a.attrelid = $1::bigint::oid AND a.attnum > 0 AND NOT a.attisdropped ORDER BY a.attnum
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

    /// <summary>Lists the captured tables in the order of their names.</summary>
    public async Task<List<ListedTable>> ListAsync(CancellationToken cancellation)
    {
        var tables = await connection.QueryAsync(TablesQuery, row => new ListedTable(
            row.GetFieldValue<uint>(0), new TableId(row.GetString(1), row.GetString(2)), row.GetBoolean(3), row.GetBoolean(4), row.GetString(5)), cancellation);
        return [.. tables.Where(table => settings.Captures(table.Id)).OrderBy(table => table.Id.ToString(), StringComparer.Ordinal)];
    }

    /// <summary>Describes a table as it is now.</summary>
    public async Task<PostgresTable> DescribeAsync(ListedTable table, CancellationToken cancellation)
    {
        var attributes = await ReadAttributesAsync(table.Oid, cancellation);
        return await CreateAsync(table.Id, attributes, PrimaryKeyOf(attributes), cancellation);
    }

    /// <summary>Describes a table as it was at a place in the log. The log has names and types; the catalog adds nullability and defaults.</summary>
    public async Task<PostgresTable> DescribeAsync(RelationMessage relation, CancellationToken cancellation)
    {
        var current = await ReadAttributesAsync(relation.RelationId, cancellation);
        var attributes = new List<Attribute>();
        var key = new List<Attribute>();
        var hasKeyFlags = relation.ReplicaIdentity == RelationMessage.ReplicaIdentitySetting.Default;
        foreach (var column in relation.Columns)
        {
            var isKey = hasKeyFlags && column.Flags.HasFlag(RelationMessage.Column.ColumnFlags.PartOfKey);
            var known = current.Find(attribute => attribute.Name == column.ColumnName)
                ?? new Attribute(column.ColumnName, 0, -1, !isKey, null, null, "", false);
            var defaultSql = known.Type == column.DataTypeId ? known.Default : null;
            attributes.Add(known with { Type = column.DataTypeId, Modifier = column.TypeModifier, Default = defaultSql });
            if (isKey)
                key.Add(attributes[^1]);
        }
        key = key.Count > 0 ? [.. key.OrderBy(attribute => attribute.KeyPosition ?? int.MaxValue)] : PrimaryKeyOf(attributes);
        return await CreateAsync(new TableId(relation.Namespace, relation.RelationName), attributes, key, cancellation);
    }

    private static List<Attribute> PrimaryKeyOf(List<Attribute> attributes) =>
        [.. attributes.Where(attribute => attribute.KeyPosition is not null).OrderBy(attribute => attribute.KeyPosition)];

    private Task<List<Attribute>> ReadAttributesAsync(uint table, CancellationToken cancellation) => connection.QueryAsync(ColumnsQuery,
        row => new Attribute(row.GetString(0), row.GetFieldValue<uint>(1), row.GetInt32(2), row.GetBoolean(3), row.TextOrNull(4), row.Int32OrNull(5),
            row.GetString(6), row.GetBoolean(7)),
        cancellation, (long)table);

    private async Task<PostgresTable> CreateAsync(TableId id, List<Attribute> attributes, List<Attribute> key, CancellationToken cancellation)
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
        var logged = key.TrueForAll(part => part.LogHasKey) ? key : [];
        return new PostgresTable(captured, attributes.ConvertAll(attribute => attribute.Name), logged.ConvertAll(attributes.IndexOf),
            logged.ConvertAll(part => part.Cast));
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

    internal sealed record ListedTable(uint Oid, TableId Id, bool IsPartitioned, bool IsPartition, string ReplicaIdentity);

    private sealed record Attribute(string Name, uint Type, int Modifier, bool IsOptional, string? Default, int? KeyPosition, string Cast, bool LogHasKey);
}
