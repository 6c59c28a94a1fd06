using System.Buffers;
using System.Runtime.InteropServices;
using Platform.Api.Http;
using Platform.Client;
using Platform.Serialization.Schemas;
using Platform.Serialization.Text;

namespace Platform.Api.RestProxy.V2;

/// <summary>How keys and values are embedded in the JSON of v2.</summary>
internal enum EmbeddedFormat
{
    /// <summary>Any bytes, as base64 text.</summary>
    Binary,

    /// <summary>JSON as it is.</summary>
    Json,

    /// <summary>Avro's JSON encoding, with a schema of the registry.</summary>
    Avro,

    /// <summary>JSON that its schema checks.</summary>
    JsonSchema,

    /// <summary>The JSON form of Protobuf, with a schema of the registry.</summary>
    Protobuf,
}

/// <summary>Reads and writes embedded data, and knows the media types.</summary>
internal static class EmbeddedFormats
{
    /// <summary>The format that a media type asks for, or null when it asks for none in particular.</summary>
    public static EmbeddedFormat? Of(string? mediaType) => MediaTypes.Essence(mediaType) switch
    {
        MediaTypes.KafkaV2Binary => EmbeddedFormat.Binary,
        MediaTypes.KafkaV2Json => EmbeddedFormat.Json,
        MediaTypes.KafkaV2Avro => EmbeddedFormat.Avro,
        MediaTypes.KafkaV2JsonSchema => EmbeddedFormat.JsonSchema,
        MediaTypes.KafkaV2Protobuf => EmbeddedFormat.Protobuf,
        _ => null,
    };

    /// <summary>The format that the query parameter <c>format</c> names, or null without it. Generated clients cannot choose among media types.</summary>
    public static EmbeddedFormat? Named(string? name) => name?.ToLowerInvariant() switch
    {
        null or "" => null,
        "binary" => EmbeddedFormat.Binary,
        "json" => EmbeddedFormat.Json,
        "avro" => EmbeddedFormat.Avro,
        "jsonschema" => EmbeddedFormat.JsonSchema,
        "protobuf" => EmbeddedFormat.Protobuf,
        _ => throw ProblemException.Invalid($"format '{name}' is unknown. Use binary, json, avro, jsonschema or protobuf."),
    };

    public static string MediaType(this EmbeddedFormat format) => format switch
    {
        EmbeddedFormat.Binary => MediaTypes.KafkaV2Binary,
        EmbeddedFormat.Json => MediaTypes.KafkaV2Json,
        EmbeddedFormat.Avro => MediaTypes.KafkaV2Avro,
        EmbeddedFormat.JsonSchema => MediaTypes.KafkaV2JsonSchema,
        _ => MediaTypes.KafkaV2Protobuf,
    };

    /// <summary>The type of schema that the format needs, or null when it needs none.</summary>
    public static string? SchemaType(this EmbeddedFormat format) => format switch
    {
        EmbeddedFormat.Avro => SchemaTypes.Avro,
        EmbeddedFormat.JsonSchema => SchemaTypes.Json,
        EmbeddedFormat.Protobuf => SchemaTypes.Protobuf,
        _ => null,
    };

    /// <summary>Bytes to write to Kafka; JSON null is Kafka's null in every format.</summary>
    /// <exception cref="ProblemException">400: it is no base64.</exception>
    public static byte[]? Decode(this EmbeddedFormat format, JsonElement? data, string where)
    {
        if (data is not { ValueKind: not (JsonValueKind.Null or JsonValueKind.Undefined) } given)
            return null;
        if (format == EmbeddedFormat.Json)
            return Print(given);
        return Base64Text.TryDecode(given, out var bytes) ? bytes
            : throw new ProblemException(StatusCodes.Status400BadRequest, $"{where}: binary data must be base64 text.");
    }

    private static byte[] Print(JsonElement data)
    {
        var json = JsonMarshal.GetRawUtf8Value(data);
        var buffer = new ArrayBufferWriter<byte>(json.Length);
        JsonLayout.Compact(json, buffer);
        return buffer.WrittenSpan.ToArray();
    }
}
