using Platform.Connect;
using Platform.Connect.Mappings;
using Platform.Serialization.Registry;
using Platform.Sql.Parsing;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>Derives columns from the Connect schema of a registered schema.</summary>
internal sealed class InferredColumns
{
    private readonly bool _keepsCase;
    private int _size;

    private InferredColumns(bool keepsCase) => _keepsCase = keepsCase;

    public static async Task<IReadOnlyList<Column>> LoadAsync(
        RegistrySchema schema, FormatSpec format, bool isKey, SchemaRegistryClient registry,
        CancellationToken cancellation)
    {
        // As in ksqlDB, Protobuf's wrapper types become plain columns, however the source writes nulls.
        var unwrapping = format with { Nulls = ProtobufNulls.Wrapper };
        var mapped = await MappedSchema.LoadAsync(schema, unwrapping, registry, cancellation);
        return Of(mapped.ConnectSchema(), format, isKey);
    }

    public static IReadOnlyList<Column> Of(Schema schema, FormatSpec format, bool isKey)
    {
        var type = new InferredColumns(keepsCase: format.SchemaId is not null).TypeOf(schema, depth: 0);
        var role = isKey ? ColumnRole.Key : ColumnRole.Value;
        if (!format.IsWrapped && RowFormats.SupportsUnwrapping(format.Name))
            return [new Column(isKey ? "ROWKEY" : "ROWVAL", type, role)];
        if (type.Kind != SqlKind.Struct)
            throw new DataException($"it describes a single {type}, not a record. Set WRAP_SINGLE_VALUE=false");
        if (type.Fields.Count == 0)
            throw new DataException("it has no fields. List the columns in the statement");
        return [.. type.Fields.Select(field => new Column(field.Name, field.Type, role))];
    }

    /// <summary>The name of a field in SQL. The branches of a JSON Schema union have ksqlDB's names, which need no quotes.</summary>
    public static string NameOf(SchemaField field) =>
        field.Name.Replace($"{ConfluentNames.JsonOneOf}.field.", "connect_union_field_", StringComparison.Ordinal);

    private static SqlType DecimalOf(Schema schema)
    {
        var scale = schema.Scale ?? 0;
        var precision = schema.Precision ?? Math.Max(ConnectToAvro.DefaultPrecision, scale);
        if (scale < 0 || scale > precision || precision is < 1 or > ParserLimits.MaxDecimalPrecision)
            throw new DataException($"no DECIMAL has the precision {precision} and the scale {scale}. List the columns in the statement");
        return SqlType.Decimal(precision, scale);
    }

    private SqlType TypeOf(Schema schema, int depth)
    {
        if (depth > ParserLimits.MaxTypeDepth || ++_size > ParserLimits.MaxTypeSize)
        {
            throw new DataException(
                $"it has more than {ParserLimits.MaxTypeDepth} levels or {ParserLimits.MaxTypeSize} fields. List the columns that you need in the statement");
        }
        return (schema.Logical, schema.Type) switch
        {
            (LogicalKind.Decimal, _) => DecimalOf(schema),
            (LogicalKind.Date, _) => SqlType.Date,
            (LogicalKind.Time, _) => SqlType.Time,
            (LogicalKind.Timestamp, _) => SqlType.Timestamp,
            (_, SchemaType.Int8 or SchemaType.Int16 or SchemaType.Int32) => SqlType.Integer,
            (_, SchemaType.Int64) => SqlType.BigInt,
            (_, SchemaType.Float32 or SchemaType.Float64) => SqlType.Double,
            (_, SchemaType.Boolean) => SqlType.Boolean,
            (_, SchemaType.Bytes) => SqlType.Bytes,
            (_, SchemaType.Array) => SqlType.Array(TypeOf(schema.ValueSchema!, depth + 1)),
            // Keys of any type are read as text.
            (_, SchemaType.Map) => SqlType.Map(SqlType.String, TypeOf(schema.ValueSchema!, depth + 1)),
            (_, SchemaType.Struct) => StructOf(schema, depth),
            _ => SqlType.String,
        };
    }

    private SqlType StructOf(Schema schema, int depth)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        var fields = new List<SqlField>();
        foreach (var field in schema.Fields)
        {
            var name = _keepsCase ? NameOf(field) : NameOf(field).ToUpperInvariant();
            if (!names.Add(name))
                throw new DataException($"two of its fields are named {name} in upper case. Set KEY_SCHEMA_ID or VALUE_SCHEMA_ID to keep the case of names");
            fields.Add(new SqlField(name, TypeOf(field.Schema, depth + 1)));
        }
        return SqlType.Struct(fields);
    }
}
