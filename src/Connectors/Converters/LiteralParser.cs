using System.Text;
using System.Text.RegularExpressions;
using Platform.Connect.Java;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>Infers the type of a text as Kafka's Values.parseString does. Text that is not one whole literal stays a string.</summary>
internal ref partial struct LiteralParser
{
    // A longer number stays a string, which bounds the cost of a header.
    private const int MaxDigits = 1000;

    private ReadOnlySpan<char> _rest;

    private LiteralParser(string text) => _rest = text;

    public static SchemaAndValue Parse(string text)
    {
        var parser = new LiteralParser(text);
        return parser.Read(depth: 0) is { } value && parser._rest.IsWhiteSpace() ? value : new SchemaAndValue(Schema.String, text);
    }

    [GeneratedRegex(@"\A(?:(?<date>[0-9]{4}-[0-9]{2}-[0-9]{2})(?:T(?<time>[0-9:]{8}\.[0-9]{3})Z)?|(?<time>[0-9:]{8}\.[0-9]{3})Z)")]
    private static partial Regex Temporal();

    private SchemaAndValue? Read(int depth)
    {
        if (depth > ValueLimits.MaxDepth)
            return null;
        if (Take('['))
            return ReadArray(depth + 1);
        if (Take('{'))
            return ReadMap(depth + 1);
        if (depth > 0 && Take('"'))
            return ReadQuoted();
        var length = TemporalLength(_rest);
        if (length == 0)
            length = _rest.IndexOfAny(",:]}") is var end and >= 0 ? end : _rest.Length;
        var token = _rest[..length].TrimEnd();
        _rest = _rest[length..];
        return token switch
        {
            "null" => SchemaAndValue.Null,
            "true" or "false" => new SchemaAndValue(Schema.Boolean, token is "true"),
            [(>= '0' and <= '9') or '+' or '-', ..] => ParseTemporal(token) ?? ParseNumber(token),
            _ => null,
        };
    }

    private bool Take(char delimiter)
    {
        _rest = _rest.TrimStart();
        if (!_rest.StartsWith(delimiter))
            return false;
        _rest = _rest[1..];
        return true;
    }

    private SchemaAndValue? ReadQuoted()
    {
        var text = new StringBuilder();
        for (var index = 0; index < _rest.Length; index++)
        {
            if (_rest[index] == '"')
            {
                _rest = _rest[(index + 1)..];
                return ParseTemporal(text.ToString()) ?? new SchemaAndValue(Schema.String, text.ToString());
            }
            if (_rest[index..] is ['\\', '\\' or '"', ..])
                index++;
            text.Append(_rest[index]);
        }
        return null;
    }

    private SchemaAndValue? ReadArray(int depth)
    {
        var items = new List<SchemaAndValue>();
        while (!Take(']'))
        {
            if ((items.Count > 0 && !Take(',')) || Read(depth) is not { } item)
                return null;
            items.Add(item);
        }
        var schema = CommonSchema(items);
        return new(new Schema(SchemaType.Array) { ValueSchema = schema }, Value.FromArray([.. items.Select(item => Widen(item.Value, schema))]));
    }

    private SchemaAndValue? ReadMap(int depth)
    {
        List<SchemaAndValue> keys = [], values = [];
        while (!Take('}'))
        {
            if ((keys.Count > 0 && !Take(',')) || Read(depth) is not { Value.IsNull: false } key || !Take(':') || Read(depth) is not { } value)
                return null;
            keys.Add(key);
            values.Add(value);
        }
        var valueSchema = CommonSchema(values);
        var schema = new Schema(SchemaType.Map) { KeySchema = valueSchema is null ? null : CommonSchema(keys), ValueSchema = valueSchema };
        var entries = keys.Zip(values, (key, value) => KeyValuePair.Create(Widen(key.Value, schema.KeySchema), Widen(value.Value, schema.ValueSchema)));
        return new(schema, MapBuilder.Build(entries.ToList()));
    }

    /// <summary>The widest number type, the one schema of all members, or null if they differ.</summary>
    private static Schema? CommonSchema(List<SchemaAndValue> members)
    {
        var schemas = members.Select(member => member.Schema).OfType<Schema>().Distinct().ToList();
        if (schemas.Count > 1 && schemas.TrueForAll(schema => schema.Type <= SchemaType.Float64 && schema.Name is null))
        {
            var widest = schemas.MaxBy(schema => schema.Type)!;
            return members.TrueForAll(member => IsExactIn(widest, member.Value)) ? widest : null;
        }
        return schemas is [var only] ? only : null;
    }

    private static bool IsExactIn(Schema schema, Value value) =>
        value.Kind != ValueKind.Integer || schema.Type <= SchemaType.Int64 || (Int128)Widen(value, schema).AsDouble() == value.AsInt64();

    private static Value Widen(Value value, Schema? schema) => (value.Kind, schema?.Type) switch
    {
        (ValueKind.Integer, SchemaType.Float32) => (Value)(float)value.AsInt64(),
        (ValueKind.Integer, SchemaType.Float64) => (Value)(double)value.AsInt64(),
        (ValueKind.Float, SchemaType.Float64) => (Value)JavaText.Widen(value.AsFloat()),
        _ => value,
    };

    private static int TemporalLength(ReadOnlySpan<char> text)
    {
        foreach (var match in Temporal().EnumerateMatches(text))
            return match.Length;
        return 0;
    }

    private static SchemaAndValue? ParseTemporal(ReadOnlySpan<char> text)
    {
        if (text.IsEmpty || TemporalLength(text) != text.Length)
            return null;
        var groups = Temporal().Match(text.ToString()).Groups;
        TimeOnly time = default;
        if (groups["time"].Success && !TimeOnly.TryParseExact(groups["time"].ValueSpan, "HH:mm:ss.fff", CultureInfo.InvariantCulture, default, out time))
            return null;
        if (!groups["date"].Success)
            return new(Schema.Time, time);
        if (!DateOnly.TryParseExact(groups["date"].ValueSpan, "yyyy-MM-dd", CultureInfo.InvariantCulture, default, out var date))
            return null;
        var days = JavaCalendar.ToDays(date.Year, date.Month, date.Day);
        if (!groups["time"].Success)
            return new(Schema.Date, Value.FromDays((int)days));
        return new(Schema.Timestamp, JavaDate.Timestamp((days * TimeSpan.MillisecondsPerDay) + (time.Ticks / TimeSpan.TicksPerMillisecond)));
    }

    /// <summary>Chooses the smallest type that keeps every digit.</summary>
    private static SchemaAndValue? ParseNumber(ReadOnlySpan<char> text)
    {
        if (text.Length > MaxDigits || !BigDecimal.TryParse(text, out var number) || Math.Abs(number.Scale) > MaxDigits)
            return null;
        if (number.TryRescale(0, out var whole) && whole.Unscaled.GetBitLength() < 64)
        {
            var integer = (long)whole.Unscaled;
            ReadOnlySpan<Schema> bySize = [Schema.Int8, Schema.Int16, Schema.Int32, Schema.Int64];
            foreach (var schema in bySize)
            {
                if (SchemaRules.IsInRange(schema.Type, integer))
                    return new(schema, integer);
            }
        }
        if (number.Scale == 0)
            return new(Schema.Decimal(0), number);
        var single = float.Parse(text, CultureInfo.InvariantCulture);
        if (BigDecimal.TryParse(single.ToString(CultureInfo.InvariantCulture), out var printed) && printed == number)
            return new(Schema.Float32, single);
        var real = double.Parse(text, CultureInfo.InvariantCulture);
        if (BigDecimal.TryParse(real.ToString(CultureInfo.InvariantCulture), out printed) && printed == number)
            return new(Schema.Float64, real);
        return new(Schema.Decimal(number.Scale), number);
    }
}
