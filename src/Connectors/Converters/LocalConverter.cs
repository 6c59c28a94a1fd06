namespace Platform.Connectors.Converters;

/// <summary>A converter that needs no schema registry, and that converts headers in the same way as keys and values.</summary>
public abstract class LocalConverter : Converter, IHeaderConverter
{
    private protected LocalConverter()
    {
    }

    /// <inheritdoc/>
    public void ConfigureForHeaders(PluginContext context) => Configure(context, isKey: false);

    /// <inheritdoc/>
    public sealed override ValueTask<ReadOnlyMemory<byte>?> FromConnectDataAsync(string topic, SchemaAndValue data, CancellationToken cancellation) =>
        new(Serialize(data));

    /// <inheritdoc/>
    public sealed override ValueTask<SchemaAndValue> ToConnectDataAsync(string topic, ReadOnlyMemory<byte>? bytes, CancellationToken cancellation) =>
        new(Deserialize(bytes));

    /// <inheritdoc/>
    public byte[]? FromConnectHeader(string topic, ConnectHeader header) => Serialize(header.Data)?.ToArray();

    /// <inheritdoc/>
    public SchemaAndValue ToConnectHeader(string topic, string name, ReadOnlyMemory<byte>? bytes) => Deserialize(bytes);

    /// <summary>Serializes data. The result is valid until the next call.</summary>
    public abstract ReadOnlyMemory<byte>? Serialize(SchemaAndValue data);

    /// <summary>Deserializes data.</summary>
    public abstract SchemaAndValue Deserialize(ReadOnlyMemory<byte>? bytes);
}
