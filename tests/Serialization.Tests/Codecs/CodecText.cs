using System.Buffers;
using System.Text.Encodings.Web;
using Platform.Serialization.Codecs;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.Codecs;

/// <summary>Uses codecs with JSON text. The style defaults to the one of the schema format.</summary>
internal static class CodecText
{
    private static readonly JsonDocumentOptions Deep = new() { MaxDepth = 1_000 };

    public static SchemaCodec AvroSchema(string schema) => SchemaCodec.Parse("AVRO", schema);

    public static SchemaCodec ProtobufSchema(string schema) => SchemaCodec.Parse("PROTOBUF", schema);

    public static SchemaCodec JsonSchema(string schema) => SchemaCodec.Parse("JSON", schema);

    public static byte[] Encode(this SchemaCodec codec, string json, JsonStyle? style = null) =>
        codec.FromJson(JsonElement.Parse(json, Deep), style ?? codec.NativeStyle);

    public static string Decode(this SchemaCodec codec, byte[] bytes, JsonStyle? style = null)
    {
        var buffer = new ArrayBufferWriter<byte>();
        using (var writer = new Utf8JsonWriter(buffer, new JsonWriterOptions { Encoder = JavaScriptEncoder.UnsafeRelaxedJsonEscaping }))
            codec.ToJson(bytes, writer, style ?? codec.NativeStyle);
        return Encoding.UTF8.GetString(buffer.WrittenSpan);
    }

    public static string RoundTrip(this SchemaCodec codec, string json, JsonStyle? style = null) => codec.Decode(codec.Encode(json, style), style);

    /// <summary>The message with which the codec rejects the JSON.</summary>
    public static string Rejection(this SchemaCodec codec, string json, JsonStyle? style = null) =>
        Assert.Throws<DataMismatchException>(() => codec.Encode(json, style)).Message;
}
