namespace Platform.Connectors.Transforms;

/// <summary>Drops every record. A predicate selects the records.</summary>
[Plugin(PartTransformation.Package + "Filter")]
public sealed class Filter : Transformation
{
    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record) => null;
}

/// <summary>Selects records by their topic.</summary>
[Plugin(PartTransformation.Package + "predicates.TopicNameMatches")]
public sealed class TopicNameMatches : RecordPredicate
{
    private static readonly ConfigKey<NamePattern> Pattern = NamePattern.Key("pattern", "A Java regular expression that must match the whole topic name.");

    private NamePattern? _pattern;

    /// <inheritdoc/>
    public override void Configure(PluginContext context) => _pattern = context.Config.Get(Pattern);

    /// <inheritdoc/>
    public override bool Test(ConnectRecord record) => _pattern!.Replace(record.Topic, "") is not null;
}

/// <summary>Selects records that have a header.</summary>
[Plugin(PartTransformation.Package + "predicates.HasHeaderKey")]
public sealed class HasHeaderKey : RecordPredicate
{
    private static readonly ConfigKey<string> HeaderName = ConfigKey.String("name", "The name of the header.");

    private string _name = "";

    /// <inheritdoc/>
    public override void Configure(PluginContext context) => _name = context.Config.Get(HeaderName);

    /// <inheritdoc/>
    public override bool Test(ConnectRecord record) => record.Headers.Any(header => header.Name == _name);
}

/// <summary>Selects records whose value is null.</summary>
[Plugin(PartTransformation.Package + "predicates.RecordIsTombstone")]
public sealed class RecordIsTombstone : RecordPredicate
{
    /// <inheritdoc/>
    public override bool Test(ConnectRecord record) => record.Value.Value.IsNull;
}
