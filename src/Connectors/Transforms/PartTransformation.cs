using Platform.Connect.Mappings;

namespace Platform.Connectors.Transforms;

/// <summary>A transformation of either the key or the value of a record.</summary>
public abstract class PartTransformation : Transformation
{
    internal const string Package = "org.apache.kafka.connect.transforms.";

    private readonly bool _isKey;

    private protected PartTransformation(bool isKey) => _isKey = isKey;

    /// <inheritdoc/>
    public override IReadOnlyList<ConfigKey> ConfigKeys => [.. base.ConfigKeys, NullDefaults.Replace];

    private protected NullDefaults Defaults { get; private set; } = NullDefaults.Never;

    /// <inheritdoc/>
    public sealed override void Configure(PluginContext context)
    {
        Defaults = NullDefaults.From(context);
        ReadConfig(context);
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        var data = Transform(PartOf(record), record);
        return _isKey ? record with { Key = data } : record with { Value = data };
    }

    private protected SchemaAndValue PartOf(ConnectRecord record) => _isKey ? record.Key : record.Value;

    private protected abstract void ReadConfig(PluginContext context);

    private protected abstract SchemaAndValue Transform(SchemaAndValue data, ConnectRecord record);
}
