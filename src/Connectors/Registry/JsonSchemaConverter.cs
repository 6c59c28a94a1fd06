using Platform.Connect.Mappings;
using Platform.Connectors.Converters;
using Platform.Serialization.Codecs;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Schemas;

namespace Platform.Connectors.Registry;

/// <summary>Converts data to JSON, with JSON schemas in a schema registry.</summary>
[Plugin("io.confluent.connect.json.JsonSchemaConverter")]
public sealed class JsonSchemaConverter() : RegistryConverter(SchemaTypes.Json, new JsonSchemaLanguage())
{
    private static readonly ConfigKey<bool> OptionalForNonRequired =
        ConfigKey.Boolean("use.optional.for.nonrequired", "Whether a property that the JSON schema does not require is an optional field.", false);

    private static readonly ConfigKey<bool> AdditionalProperties =
        ConfigKey.Boolean("object.additional.properties", "Whether the JSON schema of a struct allows further properties.", true);

    private static readonly ConfigKey<bool> Validate =
        ConfigKey.Boolean("json.fail.invalid.schema", "Whether data is validated against its JSON schema.", false);

    private bool _usesOptional;
    private bool _allowsAdditional;
    private bool _validates;

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. base.ConfigKeys, JsonConverter.NumericDecimals];

    /// <inheritdoc/>
    public override void Configure(PluginContext context, bool isKey)
    {
        base.Configure(context, isKey);
        Mapping = Mapping with { HasNumericDecimals = context.Config.Get(JsonConverter.NumericDecimals) };
        _usesOptional = context.Config.Get(OptionalForNonRequired);
        _allowsAdditional = context.Config.Get(AdditionalProperties);
        _validates = context.Config.Get(Validate);
    }

    private protected override (string Text, string? RecordName) Describe(Schema schema) =>
        (SchemaJson.Print(new ConnectToJsonSchema(Mapping, _allowsAdditional, _usesOptional).Convert(schema)), schema.Name);

    private protected override Func<Value, byte[]> CreateWriter(Schema? schema, SchemaCodec codec)
    {
        if (schema is null)
            return codec.Write;
        var exporter = new ValueExporter(schema, DataType.Any, Mapping);
        return value => _validates ? codec.Write(exporter.Export(value)) : UntypedJson.Write(exporter.Export(value));
    }

    private protected override Func<ReadOnlyMemory<byte>, SchemaAndValue> CreateReader(ISchemaModel model)
    {
        var schema = new JsonSchemaToConnect(_usesOptional).Convert(((JsonSchema)model).Root);
        var importer = new ValueImporter(schema, DataType.Any, Mapping);
        var validator = _validates ? SchemaCodec.For(model) : null;
        return bytes =>
        {
            var value = UntypedJson.Read(bytes);
            // The codec validates what it writes.
            validator?.Write(value);
            return new(schema, importer.Import(value));
        };
    }
}
