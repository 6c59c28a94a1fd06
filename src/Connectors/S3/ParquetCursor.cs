using Parquet;
using Parquet.Schema;
using Platform.Connect.Java;
using Schema = Platform.Connect.Schema;

namespace Platform.Connectors.S3;

/// <summary>Walks through the values of one leaf of a Parquet schema in a row group.</summary>
internal abstract class ParquetCursor(DataField dataField, Schema schema)
{
    private int[] _definitions = [];
    private int[] _repetitions = [];
    private int _position;
    private int _nextValue;

    public Schema Schema { get; } = schema;

    /// <summary>The definition level of the next value.</summary>
    public int Definition => _position < _definitions.Length ? _definitions[_position] : throw new DataException($"The column {Field.Path} is too short.");

    /// <summary>The repetition level of the next value; 0 at the start of a row and at the end.</summary>
    public int Repetition => _position < _repetitions.Length ? _repetitions[_position] : 0;

    private protected DataField Field { get; } = dataField;

    /// <exception cref="DataException">Connect has no such type.</exception>
    public static ParquetCursor For(DataField field) => field switch
    {
        { IsArray: true } => throw Unsupported(field),
        DecimalDataField number => new Typed<Parquet.Data.BigDecimal>(
            field, Schema.Decimal(number.Scale, number.Precision), value => new BigDecimal(value.UnscaledValue, value.Scale)),
        DateTimeDataField { DateTimeFormat: DateTimeFormat.Date } => new Typed<DateTime>(field, Schema.Date, value => DateOnly.FromDateTime(value)),
        TimeDataField { Precision: TimeUnitPrecision.Millis } => new Typed<int>(field, Schema.Time, value => JavaDate.Time(value)),
        TimeDataField => throw Unsupported(field),
        _ when field.ClrType == typeof(DateTime) => new Typed<DateTime>(field, Schema.Timestamp, value => ToTimestamp(value, field)),
        _ when field.ClrType == typeof(bool) => new Typed<bool>(field, Schema.Boolean, value => value),
        _ when field.ClrType == typeof(sbyte) => new Typed<sbyte>(field, Schema.Int8, value => (long)value),
        _ when field.ClrType == typeof(short) => new Typed<short>(field, Schema.Int16, value => (long)value),
        _ when field.ClrType == typeof(int) => new Typed<int>(field, Schema.Int32, value => (long)value),
        _ when field.ClrType == typeof(long) => new Typed<long>(field, Schema.Int64, value => value),
        _ when field.ClrType == typeof(float) => new Typed<float>(field, Schema.Float32, value => value),
        _ when field.ClrType == typeof(double) => new Typed<double>(field, Schema.Float64, value => value),
        _ when field.ClrType == typeof(ReadOnlyMemory<char>) => new Typed<ReadOnlyMemory<char>>(field, Schema.String, value => value.ToString()),
        _ when field.ClrType == typeof(ReadOnlyMemory<byte>) => new Typed<ReadOnlyMemory<byte>>(field, Schema.Bytes, value => value.ToArray()),
        _ => throw Unsupported(field),
    };

    /// <summary>Reads the column of a row group, and returns its number of levels.</summary>
    public async Task<int> LoadAsync(ParquetRowGroupReader group)
    {
        var chunk = group.GetMetadata(Field)!.MetaData!;
        // Parquet.Net reads run-length encoded booleans as false, without an error.
        if (Field.ClrType == typeof(bool) && !chunk.Encodings.Contains(Parquet.Meta.Encoding.PLAIN))
            throw new DataException($"The Parquet column {Field.Path} has RLE booleans, which are not supported. Write the file with version 1 data pages.");
        var count = checked((int)chunk.NumValues);
        _definitions = new int[count];
        _repetitions = new int[count];
        _position = 0;
        _nextValue = 0;
        await LoadValuesAsync(group, count, Levels(_definitions, Field.MaxDefinitionLevel), Levels(_repetitions, Field.MaxRepetitionLevel));
        return count;
    }

    public Value Next()
    {
        var isPresent = Definition == Field.MaxDefinitionLevel;
        _position++;
        return isPresent ? ValueAt(_nextValue++) : Value.Null;
    }

    private protected abstract Task LoadValuesAsync(ParquetRowGroupReader group, int count, Memory<int>? definitions, Memory<int>? repetitions);

    private protected abstract Value ValueAt(int index);

    private static Memory<int>? Levels(int[] levels, int max)
    {
        if (max == 0)
            return null;
        return levels;
    }

    private static DataException Unsupported(DataField field) => new($"Connect has no type for the Parquet column {field.Path}.");

    private static Value ToTimestamp(DateTime time, DataField field) => time.Ticks % TimeSpan.TicksPerMillisecond == 0
        ? new DateTimeOffset(time.Ticks, TimeSpan.Zero)
        : throw new DataException($"The Parquet column {field.Path} has a timestamp that is more precise than Connect's milliseconds.");

    private sealed class Typed<T>(DataField dataField, Schema schema, Func<T, Value> convert) : ParquetCursor(dataField, schema) where T : struct
    {
        private T[] _values = [];

        private protected override async Task LoadValuesAsync(ParquetRowGroupReader group, int count, Memory<int>? definitions, Memory<int>? repetitions)
        {
            _values = new T[count];
            await group.ReadRawAsync<T>(Field, _values, definitions, repetitions, CancellationToken.None);
        }

        private protected override Value ValueAt(int index) => convert(_values[index]);
    }
}
