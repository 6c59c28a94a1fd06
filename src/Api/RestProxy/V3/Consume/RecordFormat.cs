using System.Text.Unicode;
using Platform.Api.Http;
using Platform.Api.Serialization;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>How bytes are shown: as they are (base64), as text, as JSON, or as the clearest of these.</summary>
internal enum RecordFormat
{
    Auto, Binary, String, Json,

    /// <summary>Decoded with its schema, or else an error. Only the typed routes use it; a query cannot select it.</summary>
    Typed,

    /// <summary>Like <see cref="Typed"/> for data that names a schema, and otherwise like <see cref="Auto"/>.</summary>
    TypedOrAuto,

    /// <summary>Like <see cref="Typed"/> for data that names a schema, and otherwise like <see cref="String"/>.</summary>
    TypedOrString,
}

/// <summary>Whether a topic has the subjects that make its keys and its values typed.</summary>
internal readonly record struct TopicSubjects(bool HasKey, bool HasValue)
{
    public RecordFormat Keys => HasKey ? RecordFormat.Typed : RecordFormat.String;

    /// <exception cref="ProblemException">503 until the registry is loaded.</exception>
    public static TopicSubjects Of(SchemaSerializer serializer, string topic) =>
        new(serializer.HasSubject($"{topic}-key"), serializer.HasSubject($"{topic}-value"));
}

internal static class RecordFormats
{
    /// <summary>How deep the JSON in a record may nest to be shown as JSON.</summary>
    private const int MaxDepth = 64;

    /// <summary>Reads the name in a query; nothing means Auto.</summary>
    public static RecordFormat Parse(string? text) => string.IsNullOrEmpty(text) ? RecordFormat.Auto
        : Enum.TryParse<RecordFormat>(text, ignoreCase: true, out var format) && !char.IsAsciiDigit(text[0]) && format < RecordFormat.Typed ? format
            : throw ProblemException.Invalid($"format '{text}': use AUTO, BINARY, STRING or JSON.");

    /// <summary>
    /// The format that can show these bytes: the wished one, or base64 for what is no JSON or no text.
    /// </summary>
    public static RecordFormat For(this RecordFormat wish, ReadOnlySpan<byte> data)
    {
        if (wish is RecordFormat.Auto or RecordFormat.TypedOrAuto or RecordFormat.Json && IsJson(data))
            return RecordFormat.Json;
        return wish is not (RecordFormat.Binary or RecordFormat.Json) && Utf8.IsValid(data) ? RecordFormat.String
            : RecordFormat.Binary;
    }

    private static bool IsJson(ReadOnlySpan<byte> data)
    {
        // The reader reports other text with an exception, which takes far longer than reading a record.
        if (!HasJsonEnds(data.Trim(" \t\r\n"u8)))
            return false;
        try
        {
            var reader = new Utf8JsonReader(data, new JsonReaderOptions { MaxDepth = MaxDepth });
            while (reader.Read())
                continue;
            return Utf8.IsValid(data);
        }
        catch (JsonException)
        {
            return false;
        }
    }

    private static bool HasJsonEnds(ReadOnlySpan<byte> data) => data switch
    {
        [(byte)'{', .., (byte)'}'] or [(byte)'[', .., (byte)']'] or [(byte)'"', .., (byte)'"'] => true,
        [(byte)'-' or (>= (byte)'0' and <= (byte)'9'), ..] => !data.ContainsAnyExcept("0123456789+-.eE"u8),
        _ => data.SequenceEqual("true"u8) || data.SequenceEqual("false"u8) || data.SequenceEqual("null"u8),
    };
}
