using Platform.Serialization.Avro;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;

namespace Platform.Serialization.Codecs;

/// <summary>Derives the <see cref="DataType"/> of an Avro schema. The result holds everything that the binary encoding depends on.</summary>
internal sealed class AvroDataTypes
{
    private const int UuidBytes = 16;

    private static readonly JsonStyle DefaultValues = new() { BytesAsLatin1 = true, DecimalsAsBytes = true, IsLiteral = true };

    private readonly Dictionary<NamedSchema, DataType> _named = [];

    /// <summary>Records whose fields are still to be converted. A chain of references may be longer than the stack allows.</summary>
    private readonly Queue<RecordSchema> _pending = new();

    public static DataType Of(AvroSchema schema)
    {
        var types = new AvroDataTypes();
        var root = types.Convert(schema);
        while (types._pending.TryDequeue(out var record))
            types._named[record].FieldArray = [.. record.Fields.Select(types.ConvertField)];
        foreach (var (named, type) in types._named)
        {
            if (named is RecordSchema record)
                SetDefaults(record, type);
        }
        return root;
    }

    private static void SetDefaults(RecordSchema record, DataType type)
    {
        foreach (var (declared, field) in record.Fields.Zip(type.FieldArray))
        {
            try
            {
                field.Default = declared.Default is { } json ? JsonMapping.Read(field.Type, json, DefaultValues) : Value.Absent;
            }
            catch (DataMismatchException)
            {
                // Older registries accepted defaults that do not fit. Writers must then set the field.
                field.Default = Value.Absent;
            }
        }
    }

    private Field ConvertField(AvroField field) => new(field.Name, Convert(field.Schema)) { IsOptional = field.Default is not null };

    private DataType Convert(AvroSchema schema) => schema switch
    {
        NamedSchema named => _named.TryGetValue(named, out var known) ? known : _named[named] = ConvertNamed(named),
        ArraySchema array => DataType.Array(Convert(array.Items)),
        MapSchema map => DataType.Map(DataType.Of(DataKind.String), Convert(map.Values)),
        UnionSchema union => DataType.Union(union.Branches.Select(Convert)),
        _ => ConvertPrimitive(schema),
    };

    private DataType ConvertNamed(NamedSchema schema)
    {
        var name = schema.Name.FullName;
        if (schema is EnumSchema symbols)
            return DataType.Enum(name, symbols.Symbols);
        if (schema is not FixedSchema { Size: var size })
        {
            _pending.Enqueue((RecordSchema)schema);
            return new DataType(DataKind.Struct) { Name = name };
        }
        if (LogicalType(schema) == "uuid" && size == UuidBytes)
            return new DataType(DataKind.Uuid) { Name = name, Size = size };
        return (size > 0 ? AsDecimal(schema, name, size) : null) ?? new DataType(DataKind.Bytes) { Name = name, Size = size };
    }

    // The specification requires readers to ignore a logical type that is unknown or annotates the wrong type.
    private static DataType ConvertPrimitive(AvroSchema schema) => (schema.Type, LogicalType(schema)) switch
    {
        (AvroType.Null, _) => DataType.Of(DataKind.Null),
        (AvroType.Boolean, _) => DataType.Of(DataKind.Boolean),
        (AvroType.Int, "date") => new DataType(DataKind.Date) { IsCounted = true },
        (AvroType.Int, "time-millis") => Counted(DataKind.Time, TimeUnit.Milliseconds),
        (AvroType.Int, _) => DataType.Of(DataKind.Int32),
        (AvroType.Long, "time-micros") => Counted(DataKind.Time, TimeUnit.Microseconds),
        (AvroType.Long, "timestamp-millis") => Counted(DataKind.Timestamp, TimeUnit.Milliseconds),
        (AvroType.Long, "timestamp-micros") => Counted(DataKind.Timestamp, TimeUnit.Microseconds),
        (AvroType.Long, "timestamp-nanos") => Counted(DataKind.Timestamp, TimeUnit.Nanoseconds),
        (AvroType.Long, "local-timestamp-millis") => Counted(DataKind.LocalTimestamp, TimeUnit.Milliseconds),
        (AvroType.Long, "local-timestamp-micros") => Counted(DataKind.LocalTimestamp, TimeUnit.Microseconds),
        (AvroType.Long, "local-timestamp-nanos") => Counted(DataKind.LocalTimestamp, TimeUnit.Nanoseconds),
        (AvroType.Long, _) => DataType.Of(DataKind.Int64),
        (AvroType.Float, _) => DataType.Of(DataKind.Float),
        (AvroType.Double, _) => DataType.Of(DataKind.Double),
        (AvroType.String, "uuid") => DataType.Of(DataKind.Uuid),
        (AvroType.String, _) => DataType.Of(DataKind.String),
        _ => AsDecimal(schema, name: null, size: null) ?? DataType.Of(DataKind.Bytes),
    };

    private static DataType Counted(DataKind kind, TimeUnit unit) => new(kind) { Unit = unit, IsCounted = true };

    private static DataType? AsDecimal(AvroSchema schema, string? name, int? size)
    {
        var scale = AvroLogicalScalars.Number(schema, "scale") ?? 0;
        if (LogicalType(schema) != "decimal" || scale is < -BigDecimal.MaxDigits or > BigDecimal.MaxDigits || size > BigDecimal.MaxDigits / 2)
            return null;
        var precision = AvroLogicalScalars.Number(schema, "precision");
        return new DataType(DataKind.Decimal)
        {
            Name = name,
            Size = size,
            Scale = scale,
            Precision = precision is > 0 and <= BigDecimal.MaxDigits ? precision : null,
        };
    }

    private static string? LogicalType(AvroSchema schema) => AvroLogicalScalars.Text(schema, "logicalType");
}
