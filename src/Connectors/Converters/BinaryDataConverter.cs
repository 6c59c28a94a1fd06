using System.Reflection;

namespace Platform.Connectors.Converters;

/// <summary>Passes binary data through, such as outbox payloads. A delegate converts other records.</summary>
[Plugin("io.debezium.converters.BinaryDataConverter", "io.debezium.converters.ByteBufferConverter")]
public sealed class BinaryDataConverter : Converter, IHeaderConverter, IDisposable
{
    private const string DelegatePrefix = "delegate.converter.type.";

    private static readonly ConfigKey<Type?> DelegateType = ConfigKey
        .OptionalString(DelegatePrefix[..^1], "A built-in converter for data that is not binary, such as heartbeats. "
            + $"Its configs have the prefix '{DelegatePrefix}'.")
        .Select(name => name is null ? null : FindConverter(name));

    private readonly ByteArrayConverter _bytes = new();
    private Converter? _delegate;
    private Converter? _lastUsed;

    /// <inheritdoc/>
    public override IReadOnlyList<string> ConfigPrefixes => [DelegatePrefix];

    internal override bool WroteAmbiguousDecimal => _lastUsed?.WroteAmbiguousDecimal == true;

    /// <inheritdoc/>
    public override void Configure(PluginContext context, bool isKey)
    {
        if (context.Config.Get(DelegateType) is not { } type)
            return;
        _delegate = (Converter)Activator.CreateInstance(type)!;
        try
        {
            _delegate.Configure(context with { Config = context.Config.WithPrefix(DelegatePrefix) }, isKey);
        }
        catch (ConfigException error)
        {
            throw new ConfigException(DelegatePrefix + error.Key, error.Message);
        }
    }

    /// <inheritdoc/>
    public void ConfigureForHeaders(PluginContext context)
    {
        Configure(context, isKey: false);
        if (_delegate is not (null or IHeaderConverter))
            throw new ConfigException(DelegateType.Name, "The delegate cannot convert headers. Use JsonConverter.");
    }

    /// <inheritdoc/>
    public override ValueTask<ReadOnlyMemory<byte>?> FromConnectDataAsync(
        string topic, SchemaAndValue data, CancellationToken cancellation)
    {
        _lastUsed = ConverterOf(data);
        return _lastUsed.FromConnectDataAsync(topic, data, cancellation);
    }

    /// <inheritdoc/>
    public override ValueTask<SchemaAndValue> ToConnectDataAsync(
        string topic, ReadOnlyMemory<byte>? bytes, CancellationToken cancellation) => new(_bytes.Deserialize(bytes));

    /// <inheritdoc/>
    public byte[]? FromConnectHeader(string topic, ConnectHeader header) =>
        ((IHeaderConverter)ConverterOf(header.Data)).FromConnectHeader(topic, header);

    /// <inheritdoc/>
    public SchemaAndValue ToConnectHeader(string topic, string name, ReadOnlyMemory<byte>? bytes) =>
        _bytes.Deserialize(bytes);

    /// <inheritdoc/>
    public void Dispose() => (_delegate as IDisposable)?.Dispose();

    private static Type FindConverter(string name)
    {
        foreach (var type in typeof(BinaryDataConverter).Assembly.ExportedTypes)
        {
            if (type.IsSubclassOf(typeof(Converter)) && type.GetCustomAttribute<PluginAttribute>() is { } plugin
                && (plugin.Name == name || plugin.Name.Split('.')[^1] == name))
                return type;
        }
        throw new FormatException("Use a built-in converter, such as JsonConverter");
    }

    private Converter ConverterOf(SchemaAndValue data)
    {
        var hasBinarySchema = data.Schema is null or { Type: SchemaType.Bytes };
        if (hasBinarySchema && (data.Value.IsNull || data.Value.Kind == ValueKind.Bytes))
            return _bytes;
        return _delegate ?? throw new DataException(
            $"The data is not binary. Set {DelegateType.Name} to a converter for such records, such as JsonConverter.");
    }
}
