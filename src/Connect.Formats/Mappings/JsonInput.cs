using System.Text.Json;

namespace Platform.Connect.Mappings;

/// <summary>The limit and the error for JSON in records.</summary>
internal static class JsonInput
{
    public const int MaxDepth = 1000;

    public static DataException Invalid(Exception error) => new(error is JsonException { BytePositionInLine: { } position, LineNumber: { } line }
        ? $"The data is not valid JSON (line {line + 1}, byte {position + 1}) or is nested deeper than {MaxDepth} levels. Check that the topic holds JSON."
        : "The data is not valid JSON, because a string is not valid Unicode. Check that the topic holds JSON in UTF-8.");
}
