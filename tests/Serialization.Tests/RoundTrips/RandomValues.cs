using System.Numerics;
using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.RoundTrips;

/// <summary>Generates values of a type, with a preference for those that codecs get wrong.</summary>
internal sealed class RandomValues(Random random)
{
    private const int MaxDepth = 4;

    /// <summary>Strings that could be taken for another branch of a union, and some that need escaping.</summary>
    private static readonly string[] Strings = ["", "a", "A", "100", "1.5", "NaN", "null", "string", "map", "2026-01-31", "AQI=", "é\"\\\n\0", "日本語 😀"];

    private static readonly double[] Doubles =
        [0, 1, -1.5, 0.1, 1e-300, 16_777_217, double.MaxValue, double.Epsilon, double.NaN, double.NegativeInfinity];

    public Value Next(DataType type, int depth = 0) => type.Kind switch
    {
        DataKind.Null => Value.Null,
        DataKind.Boolean => random.Next(2) == 0,
        DataKind.Int32 => Integer(bits: 32),
        DataKind.Int64 => Integer(bits: 64),
        DataKind.UInt32 => (long)(uint)Integer(bits: 32),
        DataKind.UInt64 => Value.FromUInt64((ulong)Integer(bits: 64)),
        DataKind.Float => (float)Double(),
        DataKind.Double => Double(),
        DataKind.Decimal => Decimal(type),
        DataKind.String or DataKind.Any => Pick(Strings),
        DataKind.Bytes => random.GetItems<byte>([0, 1, (byte)'1', (byte)'"', 0x80, 0xff], type.Size ?? random.Next(5)),
        DataKind.Enum => Pick(type.Symbols),
        DataKind.Uuid => new Guid(random.GetItems<byte>([0, 0x31, 0xab], 16)).ToString(),
        DataKind.Date => Value.FromDays(random.Next(-700_000, 2_900_000)),
        DataKind.Time => Value.FromTimeOfDay(new Duration((random.Next(86_400) * 1_000_000_000L) + Nanoseconds(type))),
        DataKind.Timestamp => Timestamp(type),
        DataKind.LocalTimestamp => Value.FromLocalTimestamp(Timestamp(type)),
        DataKind.Duration => new Duration(Integer(bits: 64)),
        DataKind.Array => Value.FromArray([.. Enumerable.Range(0, Count(depth)).Select(_ => Next(type.Items, depth + 1))]),
        DataKind.Map => Map(type, depth),
        DataKind.Union => Union(type, depth),
        _ => Struct(type, depth),
    };

    private int Count(int depth) => depth >= MaxDepth ? 0 : random.Next(4);

    private T Pick<T>(IReadOnlyList<T> choices) => choices[random.Next(choices.Count)];

    private long Integer(int bits) => random.Next(6) switch
    {
        0 => long.MinValue >> (64 - bits),
        1 => long.MaxValue >> (64 - bits),
        _ => random.NextInt64(long.MinValue, long.MaxValue) >> random.Next(64 - bits, 64),
    };

    private double Double() => random.Next(2) == 0 ? Pick(Doubles) : BitConverter.Int64BitsToDouble(random.NextInt64());

    private long Nanoseconds(DataType type) => random.Next((int)type.Unit) * (1_000_000_000L / (int)type.Unit);

    private Timestamp Timestamp(DataType type) => new(random.NextInt64(-9_000_000_000, 9_000_000_000), (int)Nanoseconds(type));

    private BigDecimal Decimal(DataType type)
    {
        var precision = type.Precision ?? 40;
        // Bytes that are ASCII digits look like a number in Avro's JSON encoding.
        var digits = random.Next(3) == 0
            ? new BigInteger(random.GetItems("0123456789."u8, type.Size ?? random.Next(1, 4)), isBigEndian: true)
            : BigInteger.Parse(new string(random.GetItems<char>("0123456789", random.Next(1, precision + 1)))) * Pick([1, -1]);
        return new BigDecimal(digits % BigInteger.Pow(10, precision), type.Scale ?? random.Next(1, 20));
    }

    private Value Map(DataType type, int depth)
    {
        var keys = Enumerable.Range(0, Count(depth)).Select(_ => Next(type.Keys)).Distinct().ToList();
        return Value.FromMap([.. keys.Select(key => KeyValuePair.Create(key, Next(type.Items, depth + 1)))]);
    }

    private Value Union(DataType type, int depth)
    {
        var index = depth >= MaxDepth && type.IsNullable ? type.IndexOf("null") : random.Next(type.Branches.Count);
        return Next(type.Branches[index], depth).InBranch(index);
    }

    private StructValue Struct(DataType type, int depth)
    {
        var values = new Value[type.Fields.Count];
        var oneofs = new HashSet<string>();
        foreach (var (index, field) in type.Fields.Index())
        {
            if (field.IsOptional && (depth >= MaxDepth || random.Next(4) == 0 || (field.Oneof is { } oneof && !oneofs.Add(oneof))))
                continue;
            values[index] = Next(field.Type, depth + 1);
            // Protobuf does not distinguish an empty list from one that is not set.
            if (field.IsOptional && values[index] == field.Default && values[index].Kind is ValueKind.Array or ValueKind.Map)
                values[index] = Value.Absent;
        }
        return new StructValue(type, values);
    }
}
