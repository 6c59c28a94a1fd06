namespace Platform.Serialization.Values;

public readonly partial struct Value
{
    /// <summary>Compares two values as <see cref="Equals(Value)"/> does.</summary>
    public static bool operator ==(Value left, Value right) => left.Equals(right);

    /// <summary>Compares two values as <see cref="Equals(Value)"/> does.</summary>
    public static bool operator !=(Value left, Value right) => !left.Equals(right);

    /// <summary>Compares kind and content. The order of map entries and the union branch are ignored, and NaN equals NaN.</summary>
    public bool Equals(Value other) => Kind == other.Kind && Kind switch
    {
        ValueKind.Float or ValueKind.Double => AsDouble().Equals(other.AsDouble()),
        ValueKind.Decimal => AsDecimal() == other.AsDecimal(),
        ValueKind.String => AsString() == other.AsString(),
        ValueKind.Bytes => AsBytes().Span.SequenceEqual(other.AsBytes().Span),
        ValueKind.Array => AsArray().Span.SequenceEqual(other.AsArray().Span),
        ValueKind.Map => HaveSameEntries(AsMap().Span, other.AsMap().Span),
        ValueKind.Struct => HaveSameEntries(AsStruct().ToEntries(), other.AsStruct().ToEntries()),
        _ => _number == other._number && _fraction == other._fraction,
    };

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is Value other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode()
    {
        var hash = new HashCode();
        hash.Add(Kind);
        switch (Kind)
        {
            case ValueKind.Float or ValueKind.Double:
                hash.Add(AsDouble());
                break;
            case ValueKind.Decimal:
                hash.Add(AsDecimal());
                break;
            case ValueKind.String:
                hash.Add(AsString());
                break;
            case ValueKind.Bytes:
                hash.AddBytes(AsBytes().Span);
                break;
            case ValueKind.Array:
                foreach (var item in AsArray().Span)
                    hash.Add(item);
                break;
            case ValueKind.Map or ValueKind.Struct:
                hash.Add(UnorderedHash(Kind == ValueKind.Map ? AsMap().Span : AsStruct().ToEntries()));
                break;
            default:
                // A long's own hash folds its halves together, which would let input choose colliding map keys.
                hash.Add((int)_number);
                hash.Add((int)(_number >> 32));
                hash.Add(_fraction);
                break;
        }
        return hash.ToHashCode();
    }

    /// <summary>Prints the value for people. Dates and times use ISO 8601, and binary data uses base64.</summary>
    public override string ToString() => Kind switch
    {
        ValueKind.Absent or ValueKind.Null => "null",
        ValueKind.Boolean => AsBoolean() ? "true" : "false",
        ValueKind.Integer => _number.ToString(CultureInfo.InvariantCulture),
        ValueKind.Float => AsFloat().ToString(CultureInfo.InvariantCulture),
        ValueKind.Double => AsDouble().ToString(CultureInfo.InvariantCulture),
        ValueKind.Decimal => AsDecimal().ToString(),
        ValueKind.String => AsString(),
        ValueKind.Bytes => Convert.ToBase64String(AsBytes().Span),
        ValueKind.Array => $"[{string.Join(", ", AsArray().ToArray())}]",
        ValueKind.Map => Print(AsMap().ToArray()),
        ValueKind.Struct => Print(AsStruct().ToEntries()),
        ValueKind.Duration => AsDuration().ToString(),
        ValueKind.Timestamp => AsTimestamp().ToString(),
        _ => PrintDateOrTime(),
    };

    /// <summary>Whether ISO 8601 can express this date, time or timestamp.</summary>
    internal bool IsInCalendar => Kind switch
    {
        ValueKind.Date => new Timestamp(_number * TimeSpan.SecondsPerDay, 0).IsInCalendar,
        ValueKind.Time => _number is >= 0 and < TimeSpan.SecondsPerDay,
        _ => AsTimestamp().IsInCalendar,
    };

    private string PrintDateOrTime()
    {
        if (!IsInCalendar)
            return Kind == ValueKind.Date ? string.Create(CultureInfo.InvariantCulture, $"{_number} days") : new Duration(TotalNanoseconds).ToString();
        if (Kind == ValueKind.Date)
            return AsDate().ToString("O", CultureInfo.InvariantCulture);
        var text = new Timestamp(_number, _fraction).ToLocalString();
        return Kind == ValueKind.Time ? text["1970-01-01T".Length..] : text;
    }

    private static string Print(KeyValuePair<Value, Value>[] entries) =>
        $"{{{string.Join(", ", entries.Select(entry => $"{entry.Key}: {entry.Value}"))}}}";

    private static bool HaveSameEntries(ReadOnlySpan<KeyValuePair<Value, Value>> left, ReadOnlySpan<KeyValuePair<Value, Value>> right)
    {
        if (left.Length != right.Length)
            return false;
        var byKey = new Dictionary<Value, Value>(left.Length);
        foreach (var (key, value) in left)
            byKey[key] = value;
        foreach (var (key, value) in right)
        {
            if (!byKey.TryGetValue(key, out var other) || other != value)
                return false;
        }
        return true;
    }

    private static int UnorderedHash(ReadOnlySpan<KeyValuePair<Value, Value>> entries)
    {
        var sum = 0;
        foreach (var (key, value) in entries)
            sum += HashCode.Combine(key, value);
        return sum;
    }
}
