using System.Text.Json;

namespace Platform.Connectors.Datagen;

/// <summary>The <c>arg.properties</c> of an Avro type, or an object inside them.</summary>
/// <remarks>Each method throws <see cref="FormatException"/> for an invalid value.</remarks>
internal readonly record struct GeneratorProperties(JsonElement Json)
{
    private const int MaxLength = 100_000;

    public bool IsSet => Json.ValueKind != JsonValueKind.Undefined;

    public GeneratorProperties this[string name] =>
        new(Json.ValueKind == JsonValueKind.Object && Json.TryGetProperty(name, out var member) ? member : default);

    public string? Text() => Json.ValueKind switch
    {
        JsonValueKind.Undefined => null,
        JsonValueKind.String => Json.GetString(),
        _ => throw Invalid("a string"),
    };

    public decimal? Number()
    {
        if (!IsSet)
            return null;
        return Json.ValueKind == JsonValueKind.Number && Json.TryGetDecimal(out var number) && Math.Abs(number) <= long.MaxValue
            ? number
            : throw Invalid("a number");
    }

    /// <summary>Reads <c>min</c>, which is inclusive, and <c>max</c>, which is exclusive.</summary>
    public (decimal Min, decimal Max) Range(decimal lowest, decimal highest)
    {
        var (min, max) = (this["min"].Number() ?? lowest, this["max"].Number() ?? highest);
        return min < max ? (min, max) : throw Invalid("a range whose min is less than its max");
    }

    /// <summary>Reads a fixed length or a range of lengths.</summary>
    public (int Min, int Max) Length()
    {
        var (min, max) = Json.ValueKind == JsonValueKind.Number ? (Number()!.Value, Number()!.Value + 1) : Range(IsSet ? 0 : 8, 16);
        return min >= 0 && max <= MaxLength + 1 ? ((int)min, (int)max) : throw Invalid($"a length from 0 to {MaxLength}");
    }

    public FormatException Invalid(string expected) => new($"{DataMismatchException.Excerpt(Json.ToString())} in arg.properties is not {expected}");
}
