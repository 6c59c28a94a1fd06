using Platform.Connect.Java;

namespace Platform.Connectors.Transforms;

/// <summary>Renames the topic with a regular expression.</summary>
[Plugin(PartTransformation.Package + "RegexRouter")]
public sealed class RegexRouter : Transformation
{
    private static readonly ConfigKey<NamePattern> Pattern = NamePattern.Key("regex", "A Java regular expression that must match the whole topic name.");
    private static readonly ConfigKey<string> Replacement = ConfigKey.String("replacement", "The new topic name. $1 stands for the first group.");

    private NamePattern? _pattern;
    private string _replacement = "";

    /// <inheritdoc/>
    public override void Configure(PluginContext context)
    {
        _pattern = context.Config.Get(Pattern);
        _replacement = context.Config.Get(Replacement);
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record) =>
        _pattern!.Replace(record.Topic, _replacement) is { } topic ? record with { Topic = topic } : record;
}

/// <summary>Adds the record's timestamp to the topic name.</summary>
[Plugin(PartTransformation.Package + "TimestampRouter")]
public sealed class TimestampRouter : Transformation
{
    private static readonly ConfigKey<string> TopicFormat =
        ConfigKey.String("topic.format", "The new topic name, with the placeholders ${topic} and ${timestamp}.", "${topic}-${timestamp}");

    private static readonly ConfigKey<SimpleDateFormat> TimestampFormat =
        ConfigKey.String("timestamp.format", "The SimpleDateFormat pattern of the timestamp, in UTC.", "yyyyMMdd")
            .Select(pattern => new SimpleDateFormat(pattern));

    private string _topicFormat = "";
    private SimpleDateFormat? _timestampFormat;

    /// <inheritdoc/>
    public override void Configure(PluginContext context)
    {
        _topicFormat = context.Config.Get(TopicFormat);
        _timestampFormat = context.Config.Get(TimestampFormat);
    }

    /// <inheritdoc/>
    public override ConnectRecord? Apply(ConnectRecord record)
    {
        var timestamp = record.Timestamp ?? throw new DataException("Timestamp missing on record. TimestampRouter requires records that have one.");
        var topic = _topicFormat.Replace("${topic}", record.Topic, StringComparison.Ordinal);
        return record with { Topic = topic.Replace("${timestamp}", _timestampFormat!.Format(timestamp), StringComparison.Ordinal) };
    }
}
