using Platform.Connect.Mappings;
using Platform.Serialization.Avro;
using Platform.Serialization.Codecs;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Connectors.Registry;

/// <summary>Converts data to Avro, with the schemas in a schema registry.</summary>
[Plugin("io.confluent.connect.avro.AvroConverter")]
public sealed class AvroConverter() : RegistryConverter(SchemaTypes.Avro, new AvroLanguage())
{
    private static readonly ConfigKey<bool> Enhanced = ConfigKey.Boolean("enhanced.avro.schema.support",
        "Whether enums are written as enums, and the fields of a union are named with their namespace.", false);

    private static readonly ConfigKey<bool> ConnectMetadata =
        ConfigKey.Boolean("connect.meta.data", "Whether Avro schemas get the connect.* properties, which keep the details of Connect schemas.", true);

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. base.ConfigKeys, MappingOptions.ScrubNamesKey];

    /// <inheritdoc/>
    public override void Configure(PluginContext context, bool isKey)
    {
        base.Configure(context, isKey);
        var config = context.Config;
        Mapping = Mapping with
        {
            IsEnhanced = config.Get(Enhanced),
            HasConnectMetadata = config.Get(ConnectMetadata),
            ScrubsNames = config.Get(MappingOptions.ScrubNamesKey),
        };
    }

    private protected override (string Text, string? RecordName) Describe(Schema schema) =>
        (ConnectToAvro.Convert(schema, Mapping), schema.Type == SchemaType.Struct ? ConnectToAvro.RecordNameOf(schema, Mapping) : null);

    private protected override Func<ReadOnlyMemory<byte>, SchemaAndValue> CreateReader(ISchemaModel model)
    {
        var codec = SchemaCodec.For(model);
        var (schema, importer) = AvroToConnect.Convert(((AvroModel)model).Root, codec.Type, Mapping);
        return bytes => new(schema, importer.Import(codec.Read(bytes)));
    }
}
