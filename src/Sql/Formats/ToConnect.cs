using Platform.Connect;
using Platform.Connect.Java;
using Platform.Sql.Types;

namespace Platform.Sql.Formats;

/// <summary>Compiles the conversion of a row to the Connect data of the schema that it is written with.</summary>
internal sealed class ToConnect(bool isProtobuf)
{
    /// <summary>Whether the schema has a field of a suitable type for each column and nested field.</summary>
    public static bool HasAllFields(SqlType type, Schema schema)
    {
        if (type.Kind is SqlKind.Array or SqlKind.Map)
            return schema.ValueSchema is { } items && HasAllFields(type.Item!, items);
        if (type.Kind != SqlKind.Struct || schema.Type != SchemaType.Struct)
            return HoldsScalar(type.Kind, FromConnect.IsWrapper(schema) ? schema.Fields[0].Schema : schema);
        var matches = schema.Fields.Zip(SourcesOf(type, schema))
            .Where(match => match.Second >= 0 && HasAllFields(type.Fields[match.Second].Type, match.First.Schema));
        return matches.DistinctBy(match => match.Second).Count() == type.Fields.Count;
    }

    public Func<Value, Value> Compile(SqlType type, Schema schema)
    {
        var convert = (type.Kind, schema.Type) switch
        {
            (SqlKind.Struct, SchemaType.Struct) => StructOf(type, schema),
            (SqlKind.Array, SchemaType.Array) => FromConnect.ArrayOf(Compile(type.Item!, schema.ValueSchema!)),
            (SqlKind.Map, SchemaType.Map) => FromConnect.MapOf(Compile(type.Key!, schema.KeySchema!), Compile(type.Item!, schema.ValueSchema!)),
            _ when FromConnect.IsWrapper(schema) =>
                value => schema.NewStruct([ScalarOf(value, schema.Fields[0].Schema)]),
            _ => value => ScalarOf(value, schema),
        };
        return value => value.IsNull ? NullOf(schema) : convert(value);
    }

    private static bool HoldsScalar(SqlKind kind, Schema schema) => kind switch
    {
        SqlKind.Boolean => schema.Type == SchemaType.Boolean,
        SqlKind.String => schema.Type == SchemaType.String,
        SqlKind.Bytes => schema.Type == SchemaType.Bytes,
        SqlKind.Double => schema.Type is SchemaType.Float32 or SchemaType.Float64,
        SqlKind.Decimal => schema.Logical == LogicalKind.Decimal,
        SqlKind.BigInt or SqlKind.Timestamp => schema.Type == SchemaType.Int64,
        SqlKind.Integer or SqlKind.Date or SqlKind.Time => schema.Type is SchemaType.Int8 or SchemaType.Int16 or SchemaType.Int32 or SchemaType.Int64,
        _ => false,
    };

    private Value NullOf(Schema schema)
    {
        if (schema.IsOptional)
            return Value.Null;
        var fallback = isProtobuf && schema.Logical == LogicalKind.None ? ZeroOf(schema.Type) : schema.Default;
        return fallback.IsNull ? throw new DataMismatchException("the value is null, but the schema requires one and has no default") : fallback;
    }

    // The items of Protobuf's arrays and maps cannot be unset, so null becomes what an unset field reads as.
    private static Value ZeroOf(SchemaType type) => type switch
    {
        SchemaType.Int8 or SchemaType.Int16 or SchemaType.Int32 or SchemaType.Int64 => (Value)0L,
        SchemaType.Float32 => (Value)0f,
        SchemaType.Float64 => (Value)0d,
        SchemaType.Boolean => false,
        SchemaType.String => "",
        SchemaType.Bytes => Array.Empty<byte>(),
        _ => Value.Null,
    };

    private Func<Value, Value> StructOf(SqlType type, Schema schema)
    {
        var sources = SourcesOf(type, schema);
        var converters = schema.Fields.Zip(sources, (field, source) => source < 0 ? null : Compile(type.Fields[source].Type, field.Schema)).ToArray();
        var unwritten = Enumerable.Range(0, type.Fields.Count).Except(sources).ToArray();
        return value =>
        {
            var fields = value.AsArray().Span;
            foreach (var source in unwritten)
            {
                if (!fields[source].IsNull)
                    throw new DataMismatchException($"the schema has no field named {type.Fields[source].Name}");
            }
            var slots = new Value[sources.Length];
            var index = 0;
            try
            {
                for (; index < slots.Length; index++)
                    slots[index] = converters[index] is { } convert ? convert(fields[sources[index]]) : DefaultOf(schema.Fields[index].Schema);
            }
            catch (DataMismatchException error) when (error.PassesThrough(schema.Fields[index].Name))
            {
                throw;
            }
            return schema.NewStruct(slots);
        };
    }

    private Value DefaultOf(Schema schema) => schema.Default.IsNull ? NullOf(schema) : schema.Default;

    /// <summary>For each field of the schema, the index of the column with its name, preferably in the same case, or -1.</summary>
    private static int[] SourcesOf(SqlType type, Schema schema)
    {
        var exact = new Dictionary<string, int>(StringComparer.Ordinal);
        var anyCase = new Dictionary<string, int>(StringComparer.OrdinalIgnoreCase);
        var names = schema.Fields.Select(InferredColumns.NameOf).ToList();
        var taken = names.ToHashSet(StringComparer.Ordinal);
        foreach (var (index, field) in type.Fields.Index())
            (taken.Contains(field.Name) ? exact : anyCase).TryAdd(field.Name, index);
        return [.. names.Select(name => exact.GetValueOrDefault(name, anyCase.GetValueOrDefault(name, -1)))];
    }

    // The exporter rejects a value that still does not fit.
    private static Value ScalarOf(Value value, Schema schema) => (value.Kind, schema.Type) switch
    {
        (ValueKind.Integer, _) when schema.Logical == LogicalKind.Decimal => value.AsDecimal(),
        (ValueKind.Integer, _) when schema.Logical != LogicalKind.None => JavaDate.FromNumber(schema.Logical, value.AsInt64()),
        (ValueKind.Integer, SchemaType.Float64) => (Value)(double)value.AsInt64(),
        (ValueKind.Double, SchemaType.Float32) => (Value)(float)value.AsDouble(),
        (ValueKind.Date or ValueKind.Time or ValueKind.Timestamp, _) when schema.Logical == LogicalKind.None => JavaDate.ToNumber(value),
        // Protobuf's maps may have keys of other types, which SQL reads as text.
        (ValueKind.String, SchemaType.Int32 or SchemaType.Int64) => Scalars.FromText(SqlType.BigInt, value.AsString()),
        (ValueKind.String, SchemaType.Boolean) => Scalars.FromText(SqlType.Boolean, value.AsString()),
        _ => value,
    };
}
