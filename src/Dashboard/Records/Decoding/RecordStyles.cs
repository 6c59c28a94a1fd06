using Platform.Serialization.Codecs;
using Platform.Serialization.Mapping;

namespace Platform.Dashboard.Records.Decoding;

/// <summary>The JSON form in which the dashboard shows records and reads typed ones. Saved filters depend on it.</summary>
internal static class RecordStyles
{
    public static readonly JsonStyle Avro = new() { BytesAsLatin1 = true, TimesAsNumbers = true };
    private static readonly JsonStyle Protobuf = JsonStyle.Protobuf with { UsesJsonNames = false };

    public static JsonStyle Of(SchemaCodec codec) => codec.NativeStyle == JsonStyle.Avro ? Avro : Protobuf;
}
