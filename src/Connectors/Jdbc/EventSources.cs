namespace Platform.Connectors.Jdbc;

/// <summary>
/// Finds out where schemaless records come from. <c>ExtractNewRecordState</c> in a source removes the envelope of a
/// change event before the converter writes it, but the values keep their encodings.
/// </summary>
internal sealed class EventSources(SinkTaskContext context)
{
    private readonly Dictionary<string, bool> _isUnwrapped = [];

    /// <summary>Whether the source's worker has marked the record, because a decimal reads as a number.</summary>
    public static bool HasAmbiguousDecimal(SinkRecord record) =>
        record.Headers.Count > 0 && record.Headers.Any(header => header.Name == Converter.AmbiguousDecimalHeader);

    /// <summary>Whether a record without an envelope has the row of a change event.</summary>
    public bool IsUnwrapped(SinkRecord record, RecordLayout layout)
    {
        if (layout.HasEventMetadata || (record.Headers.Count > 0 && record.Headers.Any(IsOperation)))
            return true;
        var topic = record.Origin.Topic;
        if (!_isUnwrapped.TryGetValue(topic, out var isUnwrapped))
            _isUnwrapped[topic] = isUnwrapped = SourcesOf(record).Any(config => config.Values.Any(IsUnwrapper));
        return isUnwrapped;
    }

    /// <summary>Whether the record's source is in this Connect cluster, and writes no decimals in base64.</summary>
    public bool AvoidsBase64(SinkRecord record)
    {
        var modes = SourcesOf(record)
            .Select(config => config.GetValueOrDefault("decimal.handling.mode")?.ToLowerInvariant())
            .ToList();
        return modes.Count > 0 && modes.TrueForAll(mode => mode is "string" or "double");
    }

    private static bool IsOperation(ConnectHeader header) => header.Name is "__op" or "__debezium-operation";

    private static bool IsUnwrapper(string? value) =>
        value?.Trim().Split('.')[^1] is "ExtractNewRecordState" or "UnwrapFromEnvelope";

    private IEnumerable<IReadOnlyDictionary<string, string>> SourcesOf(SinkRecord record)
    {
        var name = RecordLayout.FieldOf(RecordLayout.FieldOf(record.Value, "source"), "name").Value;
        bool IsSource(string prefix) => name.Kind == ValueKind.String
            ? name == prefix
            : record.Origin.Topic.StartsWith($"{prefix}.", StringComparison.Ordinal);

        return context.ConnectorConfigs
            .Where(config => config.TryGetValue("topic.prefix", out var own) && IsSource(own));
    }
}
