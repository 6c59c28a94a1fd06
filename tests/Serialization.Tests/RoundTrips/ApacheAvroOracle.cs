using Avro;
using Avro.Generic;
using Avro.IO;
using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.RoundTrips;

/// <summary>Reads bytes with Apache.Avro's generic reader, and converts its objects to values. Our type supplies only field lists and
/// the meaning of numbers that Apache.Avro does not convert.</summary>
internal sealed class ApacheAvroOracle(Schema schema) : DefaultReader(schema, schema)
{
    public static Value Read(string schemaText, byte[] bytes, DataType type)
    {
        using var stream = new MemoryStream(bytes);
        var datum = new ApacheAvroOracle(Schema.Parse(schemaText)).Read<object?>(null, new BinaryDecoder(stream));
        Assert.Equal(bytes.Length, stream.Position);
        return Convert(datum, type);
    }

    // The generic reader would discard the branch, and its own matching confuses types that share a base type.
    protected override object ReadUnion(object reuse, UnionSchema writerSchema, Schema readerSchema, global::Avro.IO.Decoder d)
    {
        var index = d.ReadUnionIndex();
        return (index, Read(null, writerSchema[index], writerSchema[index], d));
    }

    private static Value Convert(object? datum, DataType type) => datum switch
    {
        null => Value.Null,
        (int branch, var inner) => Convert(inner, type.Branches[branch]),
        bool flag => flag,
        int number => (long)number,
        long nanos when type.Kind != DataKind.Int64 => TimestampOf(type, Timestamp(nanos)),
        long number => number,
        float number => number,
        double number => number,
        string text => text,
        byte[] bytes => bytes,
        Guid uuid => uuid.ToString(),
        AvroDecimal number => new BigDecimal(number.UnscaledValue, number.Scale),
        TimeSpan time => Value.FromTimeOfDay(time),
        DateTime date when type.Kind == DataKind.Date => DateOnly.FromDateTime(date),
        DateTime time => TimestampOf(type, new DateTimeOffset(time.ToUniversalTime())),
        GenericEnum symbol => symbol.Value,
        GenericFixed bytes => bytes.Value,
        object[] items => Value.FromArray([.. items.Select(item => Convert(item, type.Items))]),
        IDictionary<string, object> map => Value.FromMap([.. map.Select(entry => KeyValuePair.Create((Value)entry.Key, Convert(entry.Value, type.Items)))]),
        GenericRecord record => new StructValue(type, [.. type.Fields.Select(field => Convert(record[field.Name], field.Type))]),
        _ => throw new InvalidOperationException($"unexpected {datum.GetType()}"),
    };

    private static Timestamp Timestamp(long nanos) => new((long)decimal.Floor(nanos / 1e9m), (int)(((nanos % 1_000_000_000) + 1_000_000_000) % 1_000_000_000));

    private static Value TimestampOf(DataType type, Timestamp time) => type.Kind == DataKind.Timestamp ? time : Value.FromLocalTimestamp(time);
}
