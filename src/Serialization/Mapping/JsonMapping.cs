using Platform.Serialization.Text;
using Platform.Serialization.Values;

namespace Platform.Serialization.Mapping;

/// <summary>Converts typed values of every schema format to and from JSON.</summary>
public static class JsonMapping
{
    /// <summary>Options for parsing JSON that may hold a value of the maximum depth. A union's wrapper doubles the levels.</summary>
    internal static readonly JsonDocumentOptions DeepJson = new() { MaxDepth = (2 * ValueLimits.MaxDepth) + 1 };

    /// <summary>Reads a value of a type. Use <see cref="DataType.Any"/> for JSON without a schema.</summary>
    /// <exception cref="DataMismatchException">The JSON does not fit the type.</exception>
    public static Value Read(DataType type, JsonElement json, JsonStyle style)
    {
        try
        {
            return new JsonValueReader(style, json).Read(type, json, depth: 0);
        }
        catch (InvalidOperationException error) when (IsInvalidText(error))
        {
            throw StrictUtf8.UnpairedSurrogate();
        }
    }

    /// <summary>Writes a value that was read or built for <paramref name="type"/>.</summary>
    /// <exception cref="DataMismatchException">The value is nested too deeply, or fits no branch of a union.</exception>
    public static void Write(DataType type, Value value, Utf8JsonWriter writer, JsonStyle style) =>
        new JsonValueWriter(writer, style).Write(type, value, depth: 0);

    /// <summary>JSON may contain an escape such as \ud800. System.Text.Json parses it, and throws when the string is accessed.</summary>
    internal static bool IsInvalidText(InvalidOperationException error) =>
        error.Source?.StartsWith("System.Text.Json", StringComparison.Ordinal) == true && error.Message.Contains("UTF-16", StringComparison.Ordinal);
}
