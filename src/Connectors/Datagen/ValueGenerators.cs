using System.Numerics;
using System.Text.Json;
using Platform.Connect.Mappings;
using Platform.Serialization.Avro;
using Platform.Serialization.Mapping;

namespace Platform.Connectors.Datagen;

/// <summary>Compiles an Avro schema with the <c>arg.properties</c> of Confluent's Avro Random Generator into a source of values.</summary>
internal sealed class ValueGenerators(Random random, long firstIteration)
{
    private const string Letters = "abcdefghijklmnopqrstuvwxyzABCDEFGHIJKLMNOPQRSTUVWXYZ0123456789";

    /// <summary>The most array items, map entries, characters and bytes in one record. Nested lengths multiply.</summary>
    private const int MaxRecordSize = 1_000_000;

    private static readonly JsonStyle OptionStyle = new() { BytesAsLatin1 = true, IsLiteral = true };

    private int _size;

    public Func<Value> For(RecordSchema record, DataType type)
    {
        var generate = Compile(record, type);
        return () =>
        {
            _size = 0;
            return generate();
        };
    }

    private Func<Value> Compile(AvroSchema schema, DataType type)
    {
        var properties = new GeneratorProperties(AvroLogicalScalars.Find(schema.Properties, "arg.properties") ?? default);
        if (properties["options"].IsSet)
            return OneOf(properties["options"], type);
        switch (schema)
        {
            case RecordSchema record:
                Func<Value>[] fields = [.. record.Fields.Zip(type.Fields, (field, typed) => Compile(field.Schema, typed.Type))];
                return () => new StructValue(type, Array.ConvertAll(fields, field => field()));
            case UnionSchema union:
                Func<Value>[] branches = [.. union.Branches.Zip(type.Branches, Compile)];
                return () => random.Next(branches.Length) is var index && index < branches.Length ? branches[index]().InBranch(index) : Value.Null;
            case ArraySchema array:
                var (item, items) = (Compile(array.Items, type.Items), LengthOf(properties));
                return () => Value.FromArray([.. Enumerable.Range(0, items()).Select(_ => item())]);
            case MapSchema map:
                var key = properties["keys"]["options"].IsSet ? OneOf(properties["keys"]["options"], type.Keys) : StringOf(properties["keys"]);
                var (value, entries) = (Compile(map.Values, type.Items), LengthOf(properties));
                return () => MapBuilder.Build(Enumerable.Range(0, entries()).Select(_ => KeyValuePair.Create(key(), value())).ToList());
            default:
                return ScalarOf(type, properties);
        }
    }

    private Func<Value> ScalarOf(DataType type, GeneratorProperties properties)
    {
        switch (type.Kind)
        {
            case DataKind.Null:
                return () => Value.Null;
            case DataKind.Boolean when properties["iteration"]["start"].Json.ValueKind is (JsonValueKind.True or JsonValueKind.False) and var start:
                var next = firstIteration + (start == JsonValueKind.True ? 1 : 0);
                return () => next++ % 2 == 1;
            case DataKind.Boolean:
                var odds = (double)(properties["odds"].Number() ?? 0.5m);
                return () => random.NextDouble() < odds;
            case DataKind.String:
                return StringOf(properties);
            case DataKind.Enum:
                return type.Symbols.Count > 0 ? () => type.Symbols[random.Next(type.Symbols.Count)] : throw new FormatException($"{type} has no symbols");
            case DataKind.Uuid:
                return () => new Guid(Bytes(16)).ToString();
            case DataKind.Bytes:
                var length = LengthOf(properties);
                return () => Bytes(type.Size ?? length());
            default:
                return NumberOf(type, properties);
        }
    }

    private Func<Value> NumberOf(DataType type, GeneratorProperties properties)
    {
        var (lowest, highest) = type.Kind switch
        {
            DataKind.Int32 => (int.MinValue, int.MaxValue),
            DataKind.Float or DataKind.Double => (0, 1),
            DataKind.Decimal => (0, (decimal)Math.Pow(10, Math.Clamp((type.Precision ?? 9) - type.Scale!.Value, -9, 9))),
            DataKind.Date => (0, 30_000),
            DataKind.Time => (0, TimeSpan.SecondsPerDay * (long)type.Unit),
            DataKind.Timestamp or DataKind.LocalTimestamp => (0, int.MaxValue * (long)type.Unit),
            _ => ((decimal)long.MinValue, (decimal)long.MaxValue),
        };
        var (min, max) = properties["range"].Range(lowest, highest);
        var number = properties["iteration"].IsSet
            ? Iterate(properties["iteration"], type.Kind == DataKind.Int32 ? int.MaxValue : long.MaxValue)
            : () => min + ((max - min) * (decimal)random.NextDouble());
        return type.Kind switch
        {
            DataKind.Float => () => (float)number(),
            DataKind.Double => () => (double)number(),
            DataKind.Decimal => () => Truncate(number(), type.Scale!.Value),
            _ when type.IsCounted => () => ValueExporter.FromCount(type, (long)Math.Floor(number())),
            _ => () => (long)Math.Floor(number()),
        };
    }

    private static BigDecimal Truncate(BigDecimal number, int scale) =>
        number.Scale > scale ? new BigDecimal(number.Unscaled / BigInteger.Pow(10, number.Scale - scale), scale) : number;

    /// <summary>Counts from <c>initial</c> by <c>step</c>, and wraps around to <c>start</c> at <c>restart</c>.</summary>
    private Func<decimal> Iterate(GeneratorProperties iteration, decimal limit)
    {
        var start = iteration["start"].Number() ?? throw iteration.Invalid("an iteration with a start");
        var step = iteration["step"].Number() ?? (iteration["restart"].Number() < start ? -1 : 1);
        var span = (iteration["restart"].Number() ?? (Math.Sign(step) * limit)) - start;
        if (Math.Sign(span) * Math.Sign(step) <= 0 || Math.Abs(step) > int.MaxValue)
            throw iteration.Invalid("an iteration whose step leads from start to restart");
        var initial = (iteration["initial"].Number() ?? start) - start;
        var index = firstIteration;
        return () => start + ((initial + (index++ * step)) % span);
    }

    private Func<Value> StringOf(GeneratorProperties properties)
    {
        var (prefix, suffix) = (properties["prefix"].Text(), properties["suffix"].Text());
        var length = LengthOf(properties);
        Func<string> text = () => random.GetString(Letters, length());
        if (properties["regex"].Text() is { } pattern)
        {
            text = new RegexGenerator(pattern, random, Count).Next;
        }
        else if (properties["iteration"].IsSet)
        {
            var number = Iterate(properties["iteration"], long.MaxValue);
            text = () => number().ToString(CultureInfo.InvariantCulture);
        }
        return () => prefix + text() + suffix;
    }

    private Func<Value> OneOf(GeneratorProperties options, DataType type)
    {
        if (options.Json.ValueKind != JsonValueKind.Array || options.Json.GetArrayLength() == 0)
            throw options.Invalid("a list of options. Options in a file are not supported");
        Value[] values = [.. options.Json.EnumerateArray().Select(option => JsonMapping.Read(type, option, OptionStyle))];
        return () => values[random.Next(values.Length)];
    }

    private Func<int> LengthOf(GeneratorProperties properties)
    {
        var (min, max) = properties["length"].Length();
        return () => Count(random.Next(min, max));
    }

    private int Count(int size)
    {
        _size += size;
        return _size <= MaxRecordSize
            ? size
            : throw new DataException($"A generated record has more than {MaxRecordSize} items or characters. Reduce the lengths.");
    }

    private byte[] Bytes(int length)
    {
        var bytes = new byte[length];
        random.NextBytes(bytes);
        return bytes;
    }
}
