using Platform.Connect.Mappings;

namespace Platform.Connectors.Transforms;

/// <summary>Where an additional column of the outbox table goes.</summary>
internal enum OutboxPlace
{
    Header,
    Envelope,
    Partition,
}

/// <summary>The configs of <see cref="EventRouter"/>.</summary>
internal sealed class OutboxOptions(PluginContext context)
{
    private static readonly ConfigKey<string> IdKey = ConfigKey.String("table.field.event.id", "The column for the header 'id'.", "id");
    private static readonly ConfigKey<string> KeyKey = ConfigKey.String("table.field.event.key", "The column for the key.", "aggregateid");
    private static readonly ConfigKey<string> PayloadKey = ConfigKey.String("table.field.event.payload", "The column for the value.", "payload");

    private static readonly ConfigKey<string?> TimestampKey =
        ConfigKey.OptionalString("table.field.event.timestamp", "The column for the timestamp. The default is the time of the change event.");

    private static readonly ConfigKey<string?> VersionKey =
        ConfigKey.OptionalString("table.field.event.schema.version", "The column for the schema version of a value that is an envelope.");

    private static readonly ConfigKey<(string Column, OutboxPlace Place, string Alias)[]> PlacementKey = ConfigKey.List("table.fields.additional.placement",
        "Further columns, as column:place or column:place:alias. The place is header, envelope or partition.")
        .Select(items => items.Select(ParsePlacement).ToArray());

    private static readonly ConfigKey<bool> ErrorOnMissingKey =
        ConfigKey.Boolean("table.fields.additional.error.on.missing", "Whether it is an error if the table lacks such a column.", true);

    private static readonly ConfigKey<bool> ExpandKey = ConfigKey.Boolean("table.expand.json.payload", "Whether a JSON payload becomes a struct.", false);

    private static readonly ConfigKey<string> NullBehaviorKey = ConfigKey.Choice("table.json.payload.null.behavior",
        "Whether a null in an expanded payload is left out, or becomes an optional bytes field.", "ignore", "ignore", "optional_bytes");

    private static readonly ConfigKey<bool> AdjustNamesKey = ChangeEvents.AdjustmentMode("field.name.adjustment.mode", "the payload's field names");
    private static readonly ConfigKey<string> RouteByKey = ConfigKey.String("route.by.field", "The column that selects the topic.", "aggregatetype");

    private static readonly ConfigKey<NamePattern> TopicPatternKey =
        NamePattern.Key("route.topic.regex", "A Java regular expression for the value of that column.", "(?<routedByValue>.*)");

    private static readonly ConfigKey<string> TopicReplacementKey =
        ConfigKey.String("route.topic.replacement", "The topic name, as the replacement for route.topic.regex.", "outbox.event.${routedByValue}");

    private static readonly ConfigKey<bool> TombstoneKey =
        ConfigKey.Boolean("route.tombstone.on.empty.payload", "Whether an empty payload is a tombstone.", false);

    private static readonly ConfigKey<string> InvalidOperationKey = ConfigKey.Choice("table.op.invalid.behavior",
        "Whether an update of the table is logged as a warning, is logged as an error, or fails the record.", "warn", "warn", "error", "fatal")
        .WithAliases("debezium.op.invalid.behavior");

    public string Id { get; } = context.Config.Get(IdKey);

    public string Key { get; } = context.Config.Get(KeyKey);

    public string Payload { get; } = context.Config.Get(PayloadKey);

    public string? Timestamp { get; } = context.Config.Get(TimestampKey);

    public string? SchemaVersion { get; } = context.Config.Get(VersionKey);

    public (string Column, OutboxPlace Place, string Alias)[] Placements { get; } = context.Config.Get(PlacementKey);

    public bool HasEnvelope => Array.Exists(Placements, placement => placement.Place == OutboxPlace.Envelope);

    public bool RequiresPlacedColumns { get; } = context.Config.Get(ErrorOnMissingKey);

    public JsonExpander? Expander { get; } =
        context.Config.Get(ExpandKey) ? new JsonExpander(context.Config.Get(NullBehaviorKey) != "ignore", context.Config.Get(AdjustNamesKey)) : null;

    public string RouteBy { get; } = context.Config.Get(RouteByKey);

    public NamePattern TopicPattern { get; } = context.Config.Get(TopicPatternKey);

    public string TopicReplacement { get; } = context.Config.Get(TopicReplacementKey);

    public bool RoutesTombstones { get; } = context.Config.Get(TombstoneKey);

    public LogLevel UpdateSeverity { get; } = context.Config.Get(InvalidOperationKey) switch
    {
        "warn" => LogLevel.Warning,
        "error" => LogLevel.Error,
        _ => LogLevel.Critical,
    };

    public NullDefaults Defaults { get; } = NullDefaults.From(context);

    private static (string Column, OutboxPlace Place, string Alias) ParsePlacement(string text)
    {
        var parts = text.Split(':', StringSplitOptions.TrimEntries);
        if (parts is not ([_, [> '9', ..]] or [_, [> '9', ..], _]) || !Enum.TryParse<OutboxPlace>(parts[1], ignoreCase: true, out var place))
            throw new FormatException($"'{text}' is not column:header, column:envelope or column:partition, with an optional :alias");
        return (parts[0], place, parts.Length == 3 ? parts[2] : parts[0]);
    }
}
