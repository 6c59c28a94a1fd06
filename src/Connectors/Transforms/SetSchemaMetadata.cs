using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Sets the name or version of the schema.</summary>
public abstract class SetSchemaMetadata : PartTransformation
{
    private static readonly ConfigKey<string?> SchemaName = ConfigKey.OptionalString("schema.name", "The new name of the schema.");

    private static readonly ConfigKey<long?> SchemaVersion =
        ConfigKey.OptionalInt64("schema.version", "The new version of the schema.", int.MinValue, int.MaxValue) with { Type = ConfigType.Int };

    private readonly SchemaCache<Schema> _schemas;
    private string? _name;
    private int? _version;

    private protected SetSchemaMetadata(bool isKey)
        : base(isKey) => _schemas = new(schema => schema with { Name = _name ?? schema.Name, Version = _version ?? schema.Version });

    private protected override void ReadConfig(PluginContext context)
    {
        _name = context.Config.Get(SchemaName);
        _version = (int?)context.Config.Get(SchemaVersion);
        if (_name is null && _version is null)
            throw new ConfigException(SchemaName.Name, $"Neither schema name nor version configured. Set {SchemaName.Name} or {SchemaVersion.Name}.");
    }

    private protected override SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record)
    {
        if (data.Schema is not { } schema)
            return data.Value.IsNull ? data : throw new DataException("Schema required for [updating schema metadata]. Use a converter that reads schemas.");
        var updated = _schemas[schema];
        return new(updated, data.Value.Kind == ValueKind.Struct ? updated.NewStruct(Defaults.Copy(schema, data.Value.AsStruct())) : data.Value);
    }
}

/// <summary>Applies <see cref="SetSchemaMetadata"/> to the key.</summary>
[Plugin(Package + "SetSchemaMetadata$Key")]
public sealed class SetSchemaMetadataKey() : SetSchemaMetadata(isKey: true);

/// <summary>Applies <see cref="SetSchemaMetadata"/> to the value.</summary>
[Plugin(Package + "SetSchemaMetadata$Value")]
public sealed class SetSchemaMetadataValue() : SetSchemaMetadata(isKey: false);
