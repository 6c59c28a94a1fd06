using Platform.Client.Copying;
using Platform.Client.Producing;

namespace Platform.Connectors.Links;

/// <summary>
/// Writes the state of a task to the topic of <see cref="LinkReports"/> and to its status in Connect.
/// </summary>
internal sealed class LinkReporter(LinkState state) : IAsyncDisposable
{
    /// <summary>How often a topic is reported if nothing but the time has changed.</summary>
    private const int IdleIntervalMs = 60_000;

    private readonly KafkaProducer _producer = new(ProducerOptions.From(state.Settings.Target));
    private Dictionary<string, LinkReport> _written = new(state.EarlierReports);

    public async Task ReportAsync(CancellationToken cancellation)
    {
        var settings = state.Settings;
        var nowMs = settings.NowMs;
        var problems = state.Problems.Values.SelectMany(list => list).Order(StringComparer.Ordinal).ToList();
        var failures = state.Topics.Values.Where(topic => topic.Target is { Error.Length: > 0, IsStopped: false })
            .Select(topic => $"The mirror topic {topic.Name} has failed: {topic.Target.Error}");
        var warning = string.Join('\n', failures.Order(StringComparer.Ordinal).Concat(problems));
        settings.Context.SetWarning("link", warning.Length == 0 ? null : warning);

        var due = new Dictionary<string, LinkReport?>
        {
            [LinkReports.TaskPrefix + settings.Context.TaskId] =
                new(nowMs) { Warnings = [.. problems.Take(LinkState.MaxWarnings)] },
        };
        // Readers count the reports of the tasks, so a lower tasks.max must remove the others.
        if (_written.ContainsKey(LinkReports.TaskPrefix + state.Tasks))
            due[LinkReports.TaskPrefix + state.Tasks] = null;
        var latest = new Dictionary<string, LinkReport>();
        foreach (var topic in state.Topics.Values.Where(topic => topic.Partitions.Count > 0))
        {
            var report = topic.ToReport(nowMs);
            if (_written.TryGetValue(topic.Name, out var written) && !IsNews(report, written))
                report = written;
            else
                due[topic.Name] = report;
            latest[topic.Name] = report;
        }
        await Task.WhenAll(due.Select(one => WriteAsync(one.Key, one.Value, cancellation)));
        _written = latest;
    }

    public async Task WriteAsync(string subject, LinkReport? report, CancellationToken cancellation) =>
        await _producer.SendAsync(LinkReports.RecordOf(state.Settings.Link, subject, report), cancellation)
            .AsTask().WaitAsync(cancellation);

    public ValueTask DisposeAsync() => _producer.DisposeAsync();

    private static bool IsNews(LinkReport report, LinkReport written)
    {
        if (report.UpdatedMs - written.UpdatedMs >= IdleIntervalMs || report.Problem != written.Problem)
            return true;
        if (report.TopicId != written.TopicId || !(report.Warnings ?? []).SequenceEqual(written.Warnings ?? []))
            return true;
        return !ProgressOf(report).SequenceEqual(ProgressOf(written));
    }

    private static IEnumerable<(long SourceEnd, bool HasCaughtUp)> ProgressOf(LinkReport report) =>
        (report.Partitions ?? []).Select(partition => (partition.SourceEnd, partition.CaughtUpMs > 0));
}
