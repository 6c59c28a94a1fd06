using Platform.Connect.Mappings;
using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Schemas;

namespace Platform.Connectors.Registry;

/// <summary>Converts data to Protobuf, with the schemas in a schema registry.</summary>
[Plugin("io.confluent.connect.protobuf.ProtobufConverter")]
public sealed class ProtobufConverter() : RegistryConverter(SchemaTypes.Protobuf, new ProtobufLanguage())
{
    private static readonly ConfigKey<bool> Enhanced =
        ConfigKey.Boolean("enhanced.protobuf.schema.support", "Whether the names of structs include the package.", false);

    private static readonly ConfigKey<bool> OptionalForNullables =
        ConfigKey.Boolean("optional.for.nullables", "Whether an optional field gets the label optional, so that it can be null.", false);

    private static readonly ConfigKey<bool> WrapperForNullables =
        ConfigKey.Boolean("wrapper.for.nullables",
            "Whether an optional field is a wrapper such as google.protobuf.StringValue, so that it can be null.", false);

    private bool _usesOptional;
    private bool _usesWrappers;

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. base.ConfigKeys, MappingOptions.ScrubNamesKey];

    /// <inheritdoc/>
    public override void Configure(PluginContext context, bool isKey)
    {
        base.Configure(context, isKey);
        Mapping = Mapping with { IsEnhanced = context.Config.Get(Enhanced), ScrubsNames = context.Config.Get(MappingOptions.ScrubNamesKey) };
        _usesOptional = context.Config.Get(OptionalForNullables);
        _usesWrappers = context.Config.Get(WrapperForNullables);
    }

    private protected override (string Text, string? RecordName) Describe(Schema schema) =>
        new ConnectToProtobuf(Mapping, _usesOptional, _usesWrappers).Convert(schema);

    private protected override Func<Value, byte[]> CreateWriter(Schema? schema, SchemaCodec codec)
    {
        // A schema that was registered by others can define several messages.
        if (schema?.Name is null || codec.FindMessage(schema.Name) is not { } message)
            return base.CreateWriter(schema, codec);
        var exporter = new ValueExporter(schema, message, Mapping);
        return value => codec.Write(exporter.Export(value));
    }

    private protected override Func<ReadOnlyMemory<byte>, SchemaAndValue> CreateReader(ISchemaModel model)
    {
        var proto = (ProtoSchema)model;
        var codec = SchemaCodec.For(model);
        var messages = new Dictionary<string, (Schema Schema, ValueImporter Importer)>();
        return bytes =>
        {
            var value = codec.Read(bytes);
            var name = codec.MessageOf(bytes.Span) ?? "";
            if (!messages.TryGetValue(name, out var message))
            {
                var declared = name.Length == 0 ? proto.FirstMessage! : proto.Types[name];
                var type = codec.FindMessage(declared.FullName)!;
                var schema = new ProtobufToConnect(proto, Mapping.IsEnhanced, _usesOptional, _usesWrappers).Convert(declared, type);
                message = messages[name] = (schema, new ValueImporter(schema, type, Mapping));
            }
            return new(message.Schema, message.Importer.Import(value));
        };
    }
}
