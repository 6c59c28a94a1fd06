using Platform.Connectors.Converters;

namespace Platform.Connectors.Transforms;

/// <summary>Adds a header with a fixed value.</summary>
[Plugin(PartTransformation.Package + "InsertHeader")]
public sealed class InsertHeader : Transformation
{
    private static readonly ConfigKey<string> HeaderName = ConfigKey.String("header", "The name of the header.");

    private static readonly ConfigKey<SchemaAndValue> Literal = new("value.literal", ConfigType.String,
        "The value. Its type is inferred as SimpleHeaderConverter does.",
        text => LiteralParser.Parse(text ?? throw new FormatException("A value is required")));

    private ConnectHeader _header;

    /// <inheritdoc/>
    public override void Configure(PluginContext context) => _header = new(context.Config.Get(HeaderName), context.Config.Get(Literal));

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record) => record with { Headers = [.. record.Headers, _header] };
}

/// <summary>Removes headers.</summary>
[Plugin(PartTransformation.Package + "DropHeaders")]
public sealed class DropHeaders : Transformation
{
    private static readonly ConfigKey<IReadOnlyList<string>> HeaderNames = ConfigKey.List("headers", "The names of the headers to remove.", null);

    private HashSet<string> _names = [];

    /// <inheritdoc/>
    public override void Configure(PluginContext context) => _names = [.. context.Config.Get(HeaderNames)];

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record) =>
        record.Headers.Count == 0 ? record : record with { Headers = [.. record.Headers.Where(header => !_names.Contains(header.Name))] };
}
