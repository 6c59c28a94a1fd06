using System.Text;
using System.Text.Json;
using Platform.Connect.Mappings;

namespace Platform.Connectors.Converters;

/// <summary>Splits <c>{"schema":…,"payload":…}</c> into its members, and parses each distinct schema once.</summary>
internal sealed class JsonEnvelopes(int cacheSize)
{
    private const string NoEnvelope = "JsonConverter with schemas.enable requires \"schema\" and \"payload\" fields and may not contain additional fields. "
        + "If you are trying to deserialize plain JSON data, set schemas.enable=false in your converter configuration.";

    // The keys are the bytes of the schemas, one character for each.
    private readonly Dictionary<string, JsonLayout?> _layouts = [];

    // The previous record up to its payload. The next record usually starts with the same bytes, so its schema is not even scanned.
    private byte[] _lastPrefix = [];
    private JsonLayout? _lastLayout;

    public ReadOnlySpan<byte> Open(ReadOnlySpan<byte> json, out JsonLayout? layout)
    {
        layout = _lastLayout;
        if (_lastPrefix.Length > 0 && json.StartsWith(_lastPrefix) && json[^1] == '}')
            return json[_lastPrefix.Length..^1];
        var (schema, payload) = Split(json);
        layout = LayoutOf(json[schema]);
        if (schema.Start.Value < payload.Start.Value)
        {
            _lastPrefix = json[..payload.Start].ToArray();
            _lastLayout = layout;
        }
        return json[payload];
    }

    private static (Range Schema, Range Payload) Split(ReadOnlySpan<byte> json)
    {
        Range? schema = null, payload = null;
        var reader = JsonDataReader.Open(json);
        try
        {
            reader.Read();
            while (reader.Read() && reader.TokenType == JsonTokenType.PropertyName)
            {
                var isSchema = reader.ValueTextEquals("schema"u8);
                if (!isSchema && !reader.ValueTextEquals("payload"u8))
                    throw new DataException(NoEnvelope);
                reader.Read();
                var start = (int)reader.TokenStartIndex;
                reader.Skip();
                (isSchema ? ref schema : ref payload) = start..(int)reader.BytesConsumed;
            }
            reader.Read();
        }
        catch (Exception error) when (error is JsonException or InvalidOperationException)
        {
            throw JsonInput.Invalid(error);
        }
        return schema is null || payload is null ? throw new DataException(NoEnvelope) : (schema.Value, payload.Value);
    }

    private JsonLayout? LayoutOf(ReadOnlySpan<byte> json)
    {
        var key = Encoding.Latin1.GetString(json);
        if (_layouts.TryGetValue(key, out var layout))
            return layout;
        if (_layouts.Count >= cacheSize)
            _layouts.Clear();
        return _layouts[key] = JsonSchemaText.Read(json) is { } schema ? new JsonLayout(schema) : null;
    }
}
