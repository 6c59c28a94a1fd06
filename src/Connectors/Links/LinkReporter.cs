using Platform.Client;
using Platform.Client.Producing;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>
/// Writes the state of a task to the topic of <see cref="LinkReports"/> and to its status in Connect.
/// </summary>
internal sealed class LinkReporter(LinkState state) : IAsyncDisposable
{
    /// <summary>How often a topic is reported if nothing but the time has changed.</summary>
    private const int IdleIntervalMs = 60_000;

    /// <summary>A shorter problem can be the restart of a broker or a registry.</summary>
    private const int LastingMs = 30_000;

    private readonly KafkaProducer _producer = LinkReports.CreateProducer(state.Settings.Target);

    /// <summary>The digests of the copied ACLs and quotas, which are otherwise written only when they change.</summary>
    private readonly Dictionary<string, LinkReport> _digests = new(
        state.EarlierReports.Where(one => one.Value.Copied is not null && state.Settings.Context.TaskId == 0));

    private readonly LinkMetrics _metrics =
        new(state.Settings.Link, state.Settings.Context.TaskId, state.Settings.Context.Time);

    private readonly SemaphoreSlim _reporting = new(1);
    private readonly SemaphoreSlim _writingDigests = new(1);
    private Dictionary<string, LinkReport> _written = new(state.EarlierReports);
    private Dictionary<string, long> _problemSinceMs = [];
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

    public async Task WriteDigestsAsync(string subject, LinkReport report, CancellationToken cancellation)
    {
        await _writingDigests.WaitAsync(cancellation);
        try
        {
            await WriteAsync(subject, report, cancellation);
            _digests[subject] = report;
        }
        finally
        {
            _writingDigests.Release();
        }
    }

    public ValueTask DisposeAsync()
    {
        _metrics.Dispose();
        _reporting.Dispose();
        _writingDigests.Dispose();
        return _producer.DisposeAsync();
    }

    private async Task WriteChangesAsync(CancellationToken cancellation)
    {
        var settings = state.Settings;
        var nowMs = settings.NowMs;
        var problems = state.Problems.Values.SelectMany(list => list).Order(StringComparer.Ordinal).ToList();
        var failures = state.Topics.Values.Where(topic => topic.Target is { Error.Length: > 0, IsStopped: false })
            .Select(topic => $"The mirror topic {topic.Name} has failed: {topic.Target.Error}");
        var warning = string.Join('\n', failures.Order(StringComparer.Ordinal).Concat(problems));
        settings.Context.SetWarning("link", warning.Length == 0 ? null : warning);

        var topicId = await LinkReports.EnsureTopicAsync(state.Target, cancellation);
        // A topic that was deleted and created again has lost the earlier reports.
        var isNewTopic = topicId is null || topicId != _topicId;
        if (isNewTopic)
            await RestoreDigestsAsync(cancellation);
        var due = new Dictionary<string, LinkReport?>();
        // Readers count the reports of the tasks, so a lower tasks.max must remove the others.
        if (_written.ContainsKey(LinkReports.TaskPrefix + state.Tasks))
            due[LinkReports.TaskPrefix + state.Tasks] = null;
        var latest = new Dictionary<string, LinkReport>();
        var statuses = new List<MirrorStatus>();
        foreach (var topic in state.Topics.Values.Where(topic => topic.Partitions.Count > 0))
        {
            var report = topic.ToReport(nowMs);
            long[] ends = [.. topic.Partitions.Select(partition => partition.TargetEnd)];
            statuses.Add(new(topic.Target, ends, report, nowMs) { TaskSeenMs = nowMs });
            if (!isNewTopic && _written.TryGetValue(topic.Name, out var written) && !IsNews(report, written))
                report = written;
            else
                due[topic.Name] = report;
            latest[topic.Name] = report;
        }
        var taskReport = TaskReport(nowMs, problems);
        _metrics.Mirrors = statuses;
        _metrics.Problems = taskReport.LastingWarnings!.Count;
        await Task.WhenAll(due.Select(one => WriteAsync(one.Key, one.Value, cancellation)));
        // The task's report comes last, so its time also holds for the reports of its topics.
        await WriteAsync(LinkReports.TaskPrefix + settings.Context.TaskId, taskReport, cancellation);
        _written = latest;
        _topicId = topicId;
    }

    private LinkReport TaskReport(long nowMs, List<string> problems) => new(nowMs)
    {
        SourceClusterId = state.Source.Cluster.Metadata.ClusterId,
        UncopiedTopics = state.UncopiedTopics,
        SchemasCopiedMs = state.SchemasCopiedMs,
        SeparateRegistries = state.SeparateRegistries,
        Warnings = [.. problems.Take(LinkState.MaxWarnings)],
        LastingWarnings = [.. LastingProblems().Take(LinkState.MaxWarnings)],
    };

    private IEnumerable<string> LastingProblems()
    {
        var nowMs = state.Settings.Context.Time.SteadyMs();
        var current = state.Problems.Where(subject => subject.Value.Count > 0).ToList();
        _problemSinceMs = current.ToDictionary(
            subject => subject.Key, subject => _problemSinceMs.GetValueOrDefault(subject.Key, nowMs));
        return current.Where(subject => nowMs - _problemSinceMs[subject.Key] >= LastingMs)
            .SelectMany(subject => subject.Value).Order(StringComparer.Ordinal);
    }

    private async Task RestoreDigestsAsync(CancellationToken cancellation)
    {
        await _writingDigests.WaitAsync(cancellation);
        try
        {
            await Task.WhenAll(_digests.Select(one => WriteAsync(one.Key, one.Value, cancellation)));
        }
        finally
        {
            _writingDigests.Release();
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
        if (report.TopicId != written.TopicId || !(report.Warnings ?? []).SequenceEqual(written.Warnings ?? []))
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
