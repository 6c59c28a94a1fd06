using System.Text;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Masking;

/// <summary>
/// Selects the mask for each record of a topic. A dead letter is a copy of a record, so the rules of the topic that its
/// KIP-1191 header names also apply. Not thread-safe.
/// </summary>
internal sealed class RecordMasks(string topic, IReadOnlyList<MaskingRule> rules)
{
    private const string SourceHeader = "__dlq.errors.topic";

    // A worker's error can quote the record.
    private static readonly MaskingRule HideError = MaskingRule.Parse("* headers[\"__dlq.errors.message\"] replace");

    private readonly TopicMask? _topicMask = TopicMask.Of(rules.Where(rule => rule.Covers(topic)));

    // Consecutive dead letters nearly always have the same source.
    private List<string> _lastSources = [];
    private TopicMask? _lastMask;

    /// <summary>Null if no rule applies to the record.</summary>
    public TopicMask? For(in Record record)
    {
        if (rules.Count == 0 || SourcesOf(record) is not { } sources)
            return _topicMask;
        if (!sources.SequenceEqual(_lastSources))
        {
            _lastSources = sources;
            _lastMask = DeadLetterMask(sources);
        }
        return _lastMask;
    }

    // Every occurrence counts, because the original record may have had such a header too.
    private static List<string>? SourcesOf(in Record record)
    {
        List<string>? sources = null;
        foreach (var header in record.Headers)
        {
            if (header is { Key: SourceHeader, Value: { } name })
                (sources ??= []).Add(Encoding.UTF8.GetString(name.Span));
        }
        return sources;
    }

    private TopicMask? DeadLetterMask(List<string> sources)
    {
        var applying = rules.Where(rule => rule.Covers(topic) || sources.Exists(rule.MayCoverRecordsOf)).ToList();
        return applying.Count == 0 ? null : TopicMask.Of([.. applying, HideError]);
    }
}
