using System.Buffers;
using System.Text;
using Platform.Api.Http;
using Platform.Api.Serialization;
using Platform.Client.Consuming;
using Platform.Protocol.Records;
using Platform.Serialization.Values;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Selects records by their key and headers. A record must meet all conditions.</summary>
internal sealed class RecordFilter
{
    public const int MaxHeaders = 20;

    private readonly byte[]? _key;
    private readonly JsonElement? _keyJson;
    private readonly (string Name, byte[]? Value)[] _headers;
    private readonly bool _isTyped;

    /// <param name="key">The key as text. For a key with a schema, it is the JSON of its data, or the text of a string.</param>
    /// <param name="headers">Each is <c>name=value</c>, or a name that must be present.</param>
    /// <param name="isTyped">Whether keys have the JSON form of the typed routes.</param>
    /// <exception cref="ProblemException">422.</exception>
    public RecordFilter(string? key, IReadOnlyList<string> headers, bool isTyped)
    {
        if (headers.Count > MaxHeaders)
            throw ProblemException.Invalid($"A filter has more than the limit of {MaxHeaders} headers.");
        _key = string.IsNullOrEmpty(key) ? null : Encoding.UTF8.GetBytes(key);
        _keyJson = _key is null ? null : TryParse(_key);
        _headers = [.. headers.Select(ParseHeader)];
        _isTyped = isTyped;
    }

    /// <summary>The caller must have authorized the record's schemas.</summary>
    public bool Matches(in ConsumeResult record, SchemaSerializer serializer)
    {
        foreach (var (name, value) in _headers)
        {
            if (!HasHeader(record.Headers, name, value))
                return false;
        }
        if (_key is null)
            return true;
        return record.Key is { } key && (key.Span.SequenceEqual(_key) || MatchesDecoded(key, record.Headers, serializer));
    }

    private static (string Name, byte[]? Value) ParseHeader(string? condition) => condition?.Split('=', 2) switch
    {
        [{ Length: > 0 } name] => (name, null),
        [{ Length: > 0 } name, var value] => (name, Encoding.UTF8.GetBytes(value)),
        _ => throw ProblemException.Invalid($"header '{condition}': name=value or a name is expected."),
    };

    private static JsonElement? TryParse(byte[] text)
    {
        try
        {
            return JsonElement.Parse(text);
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private static bool HasHeader(RecordHeaders headers, string name, byte[]? value)
    {
        foreach (var header in headers)
        {
            if (header.Key == name && (value is null || header.Value?.Span.SequenceEqual(value) == true))
                return true;
        }
        return false;
    }

    private bool MatchesDecoded(ReadOnlyMemory<byte> key, RecordHeaders headers, SchemaSerializer serializer)
    {
        if (serializer.Find(key, headers, SchemaTag.KeyHeader) is not { } written)
            return false;
        var json = new ArrayBufferWriter<byte>();
        try
        {
            using var writer = new Utf8JsonWriter(json);
            serializer.Deserialize(written, writer, _isTyped);
        }
        catch (Exception error) when (error is DataMismatchException or ProblemException)
        {
            return false;
        }
        if (TryParse(json.WrittenSpan.ToArray()) is not { } decoded)
            return false;
        return (decoded.ValueKind == JsonValueKind.String && decoded.ValueEquals(_key))
            || (_keyJson is { } wanted && AreEqual(decoded, wanted));
    }

    private static bool AreEqual(JsonElement decoded, JsonElement wanted)
    {
        try
        {
            return JsonElement.DeepEquals(decoded, wanted);
        }
        catch (ArgumentOutOfRangeException)
        {
            // DeepEquals cannot compare a number whose exponent exceeds 32 bits.
            return false;
        }
    }
}
