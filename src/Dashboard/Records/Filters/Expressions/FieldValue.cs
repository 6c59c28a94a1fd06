using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Serialization.Json;

namespace Platform.Dashboard.Records.Filters.Expressions;

/// <summary>A value that an expression compares. Numbers are exact, however long.</summary>
internal readonly record struct FieldValue
{
    private enum Kind { Missing, Null, False, True, Whole, Number, Text, Structure }

    private Kind Is { get; init; }

    private long Whole { get; init; }

    private JsonNumber Number { get; init; }

    private string? Letters { get; init; }

    /// <summary>No such field.</summary>
    public static FieldValue Missing => default;

    public static FieldValue Null => new() { Is = Kind.Null };

    public static FieldValue Of(bool value) => new() { Is = value ? Kind.True : Kind.False };

    public static FieldValue Of(long value) => new() { Is = Kind.Whole, Whole = value };

    public static FieldValue Of(string? value) => value is null ? Null : new() { Is = Kind.Text, Letters = value };

    /// <summary>A number as it is written in JSON.</summary>
    public static FieldValue OfNumber(string json) => long.TryParse(json, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var whole)
        ? Of(whole) : new() { Is = Kind.Number, Number = JsonNumber.Parse(json) };

    public static FieldValue Of(JsonElement? json) => json?.ValueKind switch
    {
        null or JsonValueKind.Undefined => Missing,
        JsonValueKind.Null => Null,
        JsonValueKind.True or JsonValueKind.False => Of(json.Value.GetBoolean()),
        JsonValueKind.Number => json.Value.TryGetInt64(out var whole) ? Of(whole) : OfNumber(json.Value.GetRawText()),
        JsonValueKind.String => Of(RecordJson.TextOf(json.Value)),
        _ => new() { Is = Kind.Structure, Letters = json.Value.GetRawText() },
    };

    /// <summary>True for a field that is there, even when it is null.</summary>
    public bool Exists => Is != Kind.Missing;

    public bool IsTrue => Is == Kind.True;

    /// <summary>The value as text to search in; null when there is none.</summary>
    public string? Text => Is switch
    {
        Kind.Missing or Kind.Null => null,
        Kind.False => "false",
        Kind.True => "true",
        Kind.Whole => Whole.ToString(CultureInfo.InvariantCulture),
        Kind.Number => Number.ToString(),
        _ => Letters,
    };

    /// <summary>Less than 0, 0 or more; null for values that have no order between them, and so are not equal either. A missing
    /// field is the same as null.</summary>
    public int? CompareTo(FieldValue other)
    {
        if (Is is Kind.Whole && other.Is is Kind.Whole)
            return Whole.CompareTo(other.Whole);
        if (Is is Kind.Text && other.Is is Kind.Text)
            return string.CompareOrdinal(Letters, other.Letters);
        // Protobuf writes numbers of 64 bits as text, since JavaScript would round them.
        if (AsNumber() is { } number && other.AsNumber() is { } otherNumber)
            return number.CompareTo(otherNumber);
        if (Is is Kind.Missing or Kind.Null || other.Is is Kind.Missing or Kind.Null)
            return Is is Kind.Missing or Kind.Null && other.Is is Kind.Missing or Kind.Null ? 0 : null;
        return Is == other.Is && Is is Kind.True or Kind.False ? 0 : null;
    }

    private JsonNumber? AsNumber() => Is switch
    {
        Kind.Whole => JsonNumber.Parse(Whole.ToString(CultureInfo.InvariantCulture)),
        Kind.Number => Number,
        Kind.Text when NumberText.LengthAt(Letters!, 0) is > 0 and var length && length == Letters!.Length => JsonNumber.Parse(Letters),
        _ => null,
    };
}
