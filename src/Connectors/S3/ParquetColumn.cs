using System.Runtime.CompilerServices;
using System.Runtime.InteropServices;
using Parquet;
using Parquet.Schema;
using Platform.Connect.Java;
using Platform.Connect.Mappings;
using Schema = Platform.Connect.Schema;
using SchemaType = Platform.Connect.SchemaType;

namespace Platform.Connectors.S3;

/// <summary>The values of one leaf of a Parquet schema, with their definition and repetition levels.</summary>
internal abstract class ParquetColumn(DataField dataField)
{
    /// <summary>The most digits that Spark, Trino and Athena read.</summary>
    private const int DefaultPrecision = 38;

    private static readonly long MinMs = DateTimeOffset.MinValue.ToUnixTimeMilliseconds();
    private static readonly long MaxMs = DateTimeOffset.MaxValue.ToUnixTimeMilliseconds();

    public DataField Field { get; } = dataField;

    public abstract long Size { get; }

    public static ParquetColumn For(string name, Schema schema, bool isOptional)
    {
        Typed<T> Plain<T>(Func<Value, T> convert) where T : struct => new(new DataField(name, typeof(T), isOptional), convert);

        return (schema.Logical, schema.Type) switch
        {
            (LogicalKind.Decimal, _) => ForDecimal(name, schema, isOptional),
            (LogicalKind.Date, _) => new Typed<DateTime>(new DateTimeDataField(name, DateTimeFormat.Date, isNullable: isOptional), ToDateTime),
            (LogicalKind.Timestamp, _) =>
                new Typed<DateTime>(new DateTimeDataField(name, DateTimeFormat.Timestamp, true, DateTimeTimeUnit.Millis, isOptional), ToDateTime),
            (LogicalKind.Time, _) =>
                new Typed<int>(new TimeDataField(name, TimeUnitPrecision.Millis, isOptional), value => (int)JavaDate.ToMilliseconds(value)),
            (_, SchemaType.Int64) => Plain(value => value.AsInt64()),
            (_, SchemaType.Float32) => Plain(value => value.AsFloat()),
            (_, SchemaType.Float64) => Plain(value => value.AsDouble()),
            (_, SchemaType.Boolean) => Plain(value => value.AsBoolean()),
            (_, SchemaType.String) => new Typed<ReadOnlyMemory<char>>(new DataField(name, typeof(string), isOptional), value => value.AsString().AsMemory()),
            (_, SchemaType.Bytes) => new Typed<ReadOnlyMemory<byte>>(new DataField(name, typeof(byte[]), isOptional), value => value.AsBytes()),
            _ => Plain(value => SchemaRules.IsInRange(schema.Type, value.AsInt64()) ? (int)value.AsInt64() : throw SchemaRules.Mismatch(schema, value, name)),
        };
    }

    public abstract void Add(Value value, int definition, int repetition);

    /// <summary>Keeps or discards the values since the last call, so that all columns have the same rows.</summary>
    public abstract void EndRow(bool isKept);

    public abstract Task WriteAsync(ParquetRowGroupWriter writer, CancellationToken cancellation);

    private static Typed<Parquet.Data.BigDecimal> ForDecimal(string name, Schema schema, bool isOptional)
    {
        var scale = SchemaRules.ScaleOf(schema);
        var precision = schema.Precision ?? DefaultPrecision;
        if (scale < 0 || precision < Math.Max(scale, 1) || precision > BigDecimal.MaxDigits)
            throw new DataException($"Parquet has no decimal({precision}, {scale}) for the field '{name}'. Use Cast to make it a string.");
        return new(new BigDecimalDataField(name, precision, scale, isOptional), value =>
            value.AsDecimal().TryRescale(scale, out var exact) && exact.Precision <= precision
                ? new Parquet.Data.BigDecimal(exact.Unscaled, precision, scale)
                : throw new DataException($"The value of the field '{name}' does not fit Parquet's decimal({precision}, {scale})."));
    }

    private static DateTime ToDateTime(Value value) => JavaDate.ToMilliseconds(value) is var ms && ms >= MinMs && ms <= MaxMs
        ? DateTimeOffset.FromUnixTimeMilliseconds(ms).UtcDateTime
        : throw new DataException("ParquetFormat writes dates and timestamps only for the years 1 to 9999.");

    private sealed class Typed<T>(DataField dataField, Func<Value, T> convert) : ParquetColumn(dataField) where T : struct
    {
        private readonly List<T> _values = [];
        private readonly List<int> _definitions = [];
        private readonly List<int> _repetitions = [];
        private int _keptValues;
        private int _keptLevels;
        private long _referencedBytes;

        public override long Size => _referencedBytes + ((long)_values.Count * Unsafe.SizeOf<T>()) + (_definitions.Count * 2L * sizeof(int));

        public override void Add(Value value, int definition, int repetition)
        {
            if (!value.IsNull)
                _values.Add(convert(value));
            if (value.Kind == ValueKind.String)
                _referencedBytes += value.AsString().Length * sizeof(char);
            if (value.Kind == ValueKind.Bytes)
                _referencedBytes += value.AsBytes().Length;
            _definitions.Add(definition);
            _repetitions.Add(repetition);
        }

        public override void EndRow(bool isKept)
        {
            if (isKept)
            {
                _keptValues = _values.Count;
                _keptLevels = _definitions.Count;
                return;
            }
            CollectionsMarshal.SetCount(_values, _keptValues);
            CollectionsMarshal.SetCount(_definitions, _keptLevels);
            CollectionsMarshal.SetCount(_repetitions, _keptLevels);
        }

        public override Task WriteAsync(ParquetRowGroupWriter writer, CancellationToken cancellation) => writer.WriteAllPartsAsync<T>(
            Field, _values.ToArray(), Levels(_definitions, Field.MaxDefinitionLevel), Levels(_repetitions, Field.MaxRepetitionLevel), cancellation);

        private static ReadOnlyMemory<int>? Levels(List<int> levels, int max)
        {
            if (max == 0)
                return null;
            return levels.ToArray();
        }
    }
}
