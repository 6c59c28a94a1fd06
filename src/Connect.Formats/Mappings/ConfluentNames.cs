namespace Platform.Connect.Mappings;

/// <summary>The names by which Confluent's converters keep the details of one schema language in another.</summary>
internal static class ConfluentNames
{
    public const string AvroNamespace = "io.confluent.connect.avro";
    public const string DefaultName = "ConnectDefault";
    public const string MapEntry = "MapEntry";

    // The names of structs that stand for unions. Exactly one of their fields is set.
    public const string AvroUnion = AvroNamespace + ".Union";
    public const string JsonOneOf = "io.confluent.connect.json.OneOf";
    public const string ProtobufUnionPrefix = "io.confluent.connect.protobuf.Union.";

    // Parameters of Connect schemas.
    public const string AvroEnum = AvroNamespace + ".Enum";
    public const string AvroRecordDoc = AvroNamespace + ".record.doc";
    public const string AvroFieldDocPrefix = AvroNamespace + ".field.doc.";
    public const string FixedSize = "connect.fixed.size";
    public const string ProtobufTag = "io.confluent.connect.protobuf.Tag";

    // Properties of Avro and JSON schemas.
    public const string Name = "connect.name";
    public const string Version = "connect.version";
    public const string Doc = "connect.doc";
    public const string Parameters = "connect.parameters";
    public const string Default = "connect.default";
    public const string Type = "connect.type";
    public const string InternalType = "connect.internal.type";
    public const string Index = "connect.index";

    public static bool IsUnion(Schema schema) => schema.Name is AvroUnion or JsonOneOf;

    public static bool IsProtobufOneof(Schema schema) => schema.Name?.StartsWith(ProtobufUnionPrefix, StringComparison.Ordinal) == true;

    public static string TypeName(Schema schema) => schema.Type.ToString().ToLowerInvariant();

    /// <summary>Returns the narrower type that <c>connect.type</c> names, or <paramref name="otherwise"/>.</summary>
    public static Schema Narrow(string? connectType, Schema otherwise) => connectType switch
    {
        "int8" => Schema.Int8,
        "int16" => Schema.Int16,
        "int32" => Schema.Int32,
        "float32" => Schema.Float32,
        "bytes" => Schema.Bytes,
        _ => otherwise,
    };
}
