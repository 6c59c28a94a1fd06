using System.Collections.Concurrent;
using Platform.Client;
using Platform.Client.Producing;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>
/// Writes the state of a task to the topic of <see cref="LinkReports"/> and to its status in Connect.
/// </summary>
internal sealed class LinkReporter(LinkState state, int lastingMs) : IAsyncDisposable
{
    /// <summary>How often a topic is reported if nothing but the time has changed.</summary>
    private const int IdleIntervalMs = 60_000;

    private readonly KafkaProducer _producer = LinkReports.CreateProducer(state.Settings.Target);

    /// <summary>The exclusions and the <see cref="CopiedItems"/>, which are written when they change.</summary>
    private readonly ConcurrentDictionary<string, LinkReport> _kept = new(
        state.EarlierReports.Where(one => one.Value.Copied is not null && state.Settings.Context.TaskId == 0));

    private readonly LinkMetrics _metrics =
        new(state.Settings.Link, state.Settings.Context.TaskId, state.Settings.Context.Time);

    private readonly DifferenceAges _ages = new(lastingMs);
    private readonly SemaphoreSlim _reporting = new(1);
    private readonly SemaphoreSlim _keeping = new(1);
    private Dictionary<string, LinkReport> _written = new(state.EarlierReports);
    private Uuid? _topicId;

    /// <summary>Returns once the topic has the state that the task had at the call.</summary>
    public async Task ReportAsync(CancellationToken cancellation)
    {
        await _reporting.WaitAsync(cancellation);
        try
        {
            await WriteChangesAsync(cancellation);
        }
        finally
        {
            _reporting.Release();
        }
    }

    /// <summary>Writes a report now, and again if the topic is created again.</summary>
    public async Task KeepAsync(string subject, LinkReport report, CancellationToken cancellation)
    {
        await _keeping.WaitAsync(cancellation);
        try
        {
            await WriteAsync(subject, report, cancellation);
            _kept[subject] = report;
        }
        finally
        {
            _keeping.Release();
        }
    }

    public CopiedItems ItemsOf(string subject) => new(
        state.EarlierReports.GetValueOrDefault(subject)?.Copied ?? [],
        (items, cancellation) => KeepAsync(subject, new(state.Settings.NowMs) { Copied = items }, cancellation));

    public ValueTask DisposeAsync()
    {
        _metrics.Dispose();
        _reporting.Dispose();
        _keeping.Dispose();
        return _producer.DisposeAsync();
    }

    private async Task WriteChangesAsync(CancellationToken cancellation)
    {
        var settings = state.Settings;
        var nowMs = settings.NowMs;
        _ages.StartRound(settings.Context.Time.SteadyMs());
        var problems = state.Problems.SelectMany(one => _ages.Mark(LinkReports.Special + one.Key, one.Value))
            .OrderBy(problem => problem.Description, StringComparer.Ordinal).ToList();
        var topics = state.Topics.Values.Where(topic => topic.Partitions.Count > 0)
            .ToDictionary(topic => topic, topic => _ages.Mark(topic.Name, topic.Differences));
        _metrics.Topics = [.. topics.Keys];
        WarnInConnect(problems);

        var topicId = await LinkReports.EnsureTopicAsync(state.Target, cancellation);
        // A topic that was deleted and created again has lost the earlier reports.
        var isNewTopic = topicId is null || topicId != _topicId;
        if (isNewTopic)
            await RestoreKeptAsync(cancellation);
        var due = new Dictionary<string, LinkReport?>();
        // Readers count the reports of the tasks, so a lower tasks.max must remove the others.
        if (_written.ContainsKey(LinkReports.TaskPrefix + state.Tasks))
            due[LinkReports.TaskPrefix + state.Tasks] = null;
        var latest = new Dictionary<string, LinkReport>();
        var statuses = new List<MirrorStatus>();
        foreach (var (topic, differences) in topics)
        {
            var report = topic.ToReport(nowMs).With(Limit(differences));
            long[] ends = [.. topic.Partitions.Select(partition => partition.TargetEnd)];
            statuses.Add(new(topic.Target, ends, report, nowMs) { TaskSeenMs = nowMs });
            if (!isNewTopic && _written.TryGetValue(topic.Name, out var written) && !IsNews(report, written))
                report = written;
            else
                due[topic.Name] = report;
            latest[topic.Name] = report;
        }
        var taskReport = TaskReport(nowMs).With(Limit(problems));
        var exclusions = _kept.GetValueOrDefault(LinkReports.Exclusions)?.Differences ?? [];
        _metrics.Status = new(settings.Link, statuses, [.. problems, .. exclusions]);
        await Task.WhenAll(due.Select(one => WriteAsync(one.Key, one.Value, cancellation)));
        // The task's report comes last, so its time also holds for the reports of its topics.
        await WriteAsync(LinkReports.TaskPrefix + settings.Context.TaskId, taskReport, cancellation);
        _written = latest;
        _topicId = topicId;
    }

    private LinkReport TaskReport(long nowMs) => new(nowMs)
    {
        SourceClusterId = state.Source.Cluster.Metadata.ClusterId,
        UncopiedTopics = state.UncopiedTopics,
        SchemasCopiedMs = state.SchemasCopiedMs,
        SeparateRegistries = state.SeparateRegistries,
    };

    private void WarnInConnect(List<Difference> problems)
    {
        var failures = state.Topics.Values.Where(topic => topic.Target is { Error.Length: > 0, IsStopped: false })
            .Select(topic => $"The mirror topic {topic.Name} has failed: {topic.Target.Error}");
        var lines = failures.Order(StringComparer.Ordinal).Concat(problems.Select(problem => problem.Description));
        var warning = string.Join('\n', lines);
        state.Settings.Context.SetWarning("link", warning.Length == 0 ? null : warning);
    }

    // The limit must not hide the reason for which a promotion waits, or an alert is due.
    private static List<Difference> Limit(IEnumerable<Difference> differences) =>
    [
        .. differences.OrderBy(one => one.IsExpected).ThenBy(one => one.Blocks == Blocks.Nothing)
            .Take(LinkState.MaxWarnings),
    ];

    private async Task RestoreKeptAsync(CancellationToken cancellation)
    {
        await _keeping.WaitAsync(cancellation);
        try
        {
            await Task.WhenAll(_kept.Select(one => WriteAsync(one.Key, one.Value, cancellation)));
        }
        finally
        {
            _keeping.Release();
        }
    }

    private async Task WriteAsync(string subject, LinkReport? report, CancellationToken cancellation) =>
        await _producer.SendAsync(LinkReports.RecordOf(state.Settings.Link, subject, report), cancellation)
            .AsTask().WaitAsync(cancellation);

    private static bool IsNews(LinkReport report, LinkReport written)
    {
        if (report.UpdatedMs - written.UpdatedMs >= IdleIntervalMs || report.Problem != written.Problem)
            return true;
        if (report.Promotion?.SyncedMs != written.Promotion?.SyncedMs)
            return true;
        if (report.TopicId != written.TopicId || !report.ReadDifferences().SequenceEqual(written.ReadDifferences()))
            return true;
        if (!(report.Groups?.Values ?? []).SequenceEqual(written.Groups?.Values ?? []))
            return true;
        return !ProgressOf(report).SequenceEqual(ProgressOf(written));
    }

    // After a failover, only a report that shows an idle source lets a query continue without a rebuild.
    private static IEnumerable<(long SourceEnd, bool IsUpToDate, bool IsIdle)> ProgressOf(LinkReport report) =>
        (report.Partitions ?? []).Select(partition => (
            partition.SourceEnd,
            report.UpdatedMs - partition.CaughtUpMs <= LinkReports.UpToDateMs,
            partition.CaughtUpMs - report.ChangedMs >= Promotion.QuietMs));
}
