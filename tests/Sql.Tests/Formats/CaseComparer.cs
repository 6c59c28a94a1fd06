using System.Text.Json;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Formats;

/// <summary>Compares the expected JSON of a published case with the content of a record. Without a type, a number with a point is a decimal.</summary>
internal sealed class CaseComparer(bool isProtobuf)
{
    private const double Tolerance = 0.000001;

    public bool Matches(JsonElement expected, JsonElement actual, SqlType? type) => (expected.ValueKind, actual.ValueKind) switch
    {
        (JsonValueKind.Undefined or JsonValueKind.Null, JsonValueKind.Undefined or JsonValueKind.Null) => true,
        // Protobuf does not write empty bytes, so the field is missing.
        (JsonValueKind.Null, JsonValueKind.String) => isProtobuf && type?.Kind == SqlKind.Bytes && actual.GetString() == "",
        (JsonValueKind.Object, JsonValueKind.Object) => ObjectMatches(expected, actual, type),
        (JsonValueKind.Array, JsonValueKind.Array) => expected.GetArrayLength() == actual.GetArrayLength()
            && expected.EnumerateArray().Zip(actual.EnumerateArray()).All(pair => Matches(pair.First, pair.Second, type?.Item)),
        (JsonValueKind.String, JsonValueKind.String) => expected.GetString() == actual.GetString(),
        (JsonValueKind.String, JsonValueKind.Number) => type?.Kind is null or SqlKind.Decimal
            && BigDecimal.TryParse(expected.GetString(), out var digits) && AreIdentical(digits, BigDecimal.Parse(actual.GetRawText())),
        (JsonValueKind.Number, JsonValueKind.Number) => NumberMatches(expected, actual, type),
        (JsonValueKind.True, JsonValueKind.True) or (JsonValueKind.False, JsonValueKind.False) => true,
        _ => false,
    };

    private static bool AreIdentical(BigDecimal left, BigDecimal right) => left.Scale == right.Scale && left == right;

    private static bool NumberMatches(JsonElement expected, JsonElement actual, SqlType? type)
    {
        if (type?.Kind == SqlKind.Double)
            return Math.Abs(expected.GetDouble() - actual.GetDouble()) <= Tolerance;
        // Only a DOUBLE has an exponent. Before version 19, Java printed some with a needless digit, so the values are compared.
        if (actual.GetRawText().Contains('E', StringComparison.Ordinal))
            return expected.GetDouble() == actual.GetDouble();
        var wanted = BigDecimal.Parse(expected.GetRawText());
        var found = BigDecimal.Parse(actual.GetRawText());
        var isDecimal = type is null ? actual.GetRawText().Contains('.', StringComparison.Ordinal) : type.Kind == SqlKind.Decimal;
        if (isDecimal)
            return AreIdentical(wanted, found);
        return DecimalText.Plain(wanted).Split('.')[0] == DecimalText.Plain(found);
    }

    private bool ObjectMatches(JsonElement expected, JsonElement actual, SqlType? type)
    {
        if (expected.GetPropertyCount() != actual.GetPropertyCount())
            return false;
        foreach (var property in expected.EnumerateObject())
        {
            var name = actual.TryGetProperty(property.Name, out _) ? property.Name : property.Name.ToUpperInvariant();
            actual.TryGetProperty(name, out var found);
            if (!Matches(property.Value, found, type?.Item ?? type?.Fields.FirstOrDefault(field => field.Name == name)?.Type))
                return false;
        }
        return true;
    }
}
