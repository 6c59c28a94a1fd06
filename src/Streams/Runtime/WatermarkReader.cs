using Platform.Client.Admin;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

using Offsets = IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>;

/// <summary>Promises that the backlog has no earlier record beyond some offsets.</summary>
/// <param name="Time">The time up to which state may expire once a task has reached the offsets.</param>
/// <param name="Ends">The end offsets of the step's input topics that other tasks write.</param>
internal sealed record Watermark(long Time, Dictionary<TopicPartition, long> Ends)
{
    public bool IsReachedBy(StreamTask task, InputFetcher fetcher)
    {
        foreach (var input in task.Inputs)
        {
            if (Ends.TryGetValue(input.Partition, out var end) && (fetcher.NextOffsetOf(input) ?? -1) < end)
                return false;
        }
        return true;
    }
}

/// <summary>Derives the watermark of a step from the commits of the tasks before it (ADR 49).</summary>
/// <remarks>
/// The order of the requests is essential. A task's results are in their topic before its commit is visible, so an
/// end offset that is read after a commit includes all results of that commit.
/// </remarks>
/// <param name="app">The application of the step.</param>
/// <param name="upstream">The steps that the watermark covers, in flow order.</param>
/// <param name="inputs">The topics that the step's own task reads for it.</param>
internal sealed class WatermarkReader(AppRuntime app, List<Step> upstream, IReadOnlyList<TopicUse> inputs)
{
    private const int MinPollIntervalMs = 100;
    private const int MaxPollIntervalMs = 1_000;

    private const int PollsPerCommit = 4;

    /// <summary>A source partition that still lags after this many commit intervals has a backlog.</summary>
    private const int SourceCommits = 2;

    /// <summary>Spans two watermarks of an earlier step and their commit.</summary>
    private const int HeldStepCommits = 3 * SourceCommits;

    /// <summary>The intervals of exactly-once processing are shorter than a commit can take.</summary>
    private const int MinCommitIntervalMs = 200;

    private readonly Dataflow _flow = app.Flow;
    private long _nextStartMs;

    /// <summary>Whether a lookup waits for all earlier input, instead of returning the time of a backlog.</summary>
    public bool AwaitsBacklog { get; init; }

    /// <summary>Limits the requests while nothing lags, because a lookup then does not wait.</summary>
    public bool IsReady => app.Time.SteadyMs() >= _nextStartMs;

    /// <summary>Retries until the brokers respond. Windows stay open meanwhile.</summary>
    /// <param name="latestTimestamp">The largest timestamp that the step has seen before this call.</param>
    /// <param name="cancellation">Ends the wait.</param>
    public async Task<Watermark> ReadAsync(long latestTimestamp, CancellationToken cancellation)
    {
        _nextStartMs = app.Time.SteadyMs() + MinPollIntervalMs;
        while (true)
        {
            try
            {
                return await ReadOnceAsync(latestTimestamp, cancellation);
            }
            catch (KafkaException error) when (Recovery.IsTransient(error))
            {
                await Task.Delay(TimeSpan.FromMilliseconds(MaxPollIntervalMs), app.Time, cancellation);
            }
        }
    }

    private static List<TopicPartition> Lagging(Dictionary<TopicPartition, long> ends, Offsets commits) =>
        [.. ends.Keys.Where(partition => Math.Max(0, commits.GetValueOrDefault(partition).Offset) < ends[partition])];

    private static IEnumerable<TaskPosition> PositionsIn(Offsets commits) =>
        commits.Values.Select(static commit => TaskPosition.Parse(commit.Metadata)).OfType<TaskPosition>();

    private static long? HeldTimeOf(Step step, Offsets commits) =>
        PositionsIn(commits).Min(position => position.HeldTimeOf(step.StateName!));

    private static long PartitionTimeOf(FlowApp owner, TopicPartition partition, Offsets commits)
    {
        var position = TaskPosition.Parse(commits.GetValueOrDefault(partition).Metadata);
        return position?.PartitionTimeOf(TaskPosition.NameOf(partition, owner.HasSingleTask)) ?? -1;
    }

    private async Task<Watermark> ReadOnceAsync(long latestTimestamp, CancellationToken cancellation)
    {
        var backlogTimes = new List<long>();
        var roots = upstream.Where(step => step.Source is { } topic && !_flow.IsRelayed(topic));
        foreach (var sources in roots.GroupBy(_flow.AppOf, static step => step.Source!))
        {
            var time = await AwaitInputAsync(sources.Key, sources, AwaitsBacklog, cancellation);
            AddBacklog(sources.Key, time);
        }
        foreach (var step in upstream)
        {
            var owner = _flow.AppOf(step);
            if (step.IsWindowed && _flow.HasWatermark(step))
                AddBacklog(owner, await AwaitWindowsAsync(step, cancellation));
            if (step.Source is { } topic && _flow.IsRelayed(topic) && !IsReadLast(step))
                await AwaitInputAsync(owner, [topic], awaitsBacklog: true, cancellation);
        }
        // A record beyond the sources' end offsets was appended after all that the step had seen, so it can be late.
        var watermark = backlogTimes.Count == 0
            ? latestTimestamp
            : backlogTimes.Min() - upstream.Sum(static step => step.ResultDelayMs);
        return new(watermark, await EndsOfAsync(_flow.App, inputs.Where(_flow.IsRelayed), cancellation));

        void AddBacklog(FlowApp owner, long? time)
        {
            if (time is not null)
                backlogTimes.Add(_flow.SharesEventTime(owner) ? time.Value : -1);
        }
    }

    // Returns the time of the backlog, or null once the commits cover the records that the topics have now.
    private async Task<long?> AwaitInputAsync(
        FlowApp owner, IEnumerable<TopicUse> topics, bool awaitsBacklog, CancellationToken cancellation)
    {
        var ends = await EndsOfAsync(owner, topics, cancellation);
        while (true)
        {
            var commits = await PollAsync(owner, next => Lagging(ends, next).Count == 0, SourceCommits, cancellation);
            var lagging = Lagging(ends, commits);
            if (lagging.Count == 0 || !awaitsBacklog)
                return lagging.Min(long? (partition) => PartitionTimeOf(owner, partition, commits));
            // A topic that was truncated or replaced may never reach its former end.
            var current = await EndsOfAsync(owner, topics, cancellation);
            foreach (var partition in lagging)
                ends[partition] = Math.Min(ends[partition], current.GetValueOrDefault(partition));
        }
    }

    // Returns the held time, or null once a step has closed the windows for all records that it has committed so far.
    private async Task<long?> AwaitWindowsAsync(Step step, CancellationToken cancellation)
    {
        var owner = _flow.AppOf(step);
        var commits = await app.Commits.ReadAsync(owner, cancellation);
        if (PositionsIn(commits).Max(position => position.LatestTimeOf(step.StateName!)) is not { } latest)
            return null;
        do
        {
            commits = await PollAsync(owner, HasCaughtUp, HeldStepCommits, cancellation);
        }
        while (AwaitsBacklog && !HasCaughtUp(commits));
        return HasCaughtUp(commits) ? null : HeldTimeOf(step, commits);

        bool HasCaughtUp(Offsets next) => (HeldTimeOf(step, next) ?? latest) >= latest;
    }

    // A task compares such a topic with its own position. Any other needs a commit, which flushes caches and results.
    private bool IsReadLast(Step source)
    {
        if (_flow.AppOf(source) != _flow.App || !inputs.Contains(source.Source))
            return false;
        return !upstream.Exists(step => _flow.AppOf(step) == _flow.App && step.Inputs.Contains(source.Source)
            && (step.StateName is not null || step.Sink is not null));
    }

    private async Task<Offsets> PollAsync(
        FlowApp owner, Func<Offsets, bool> condition, int maxCommitIntervals, CancellationToken cancellation)
    {
        var intervalMs = Math.Clamp(owner.CommitIntervalMs / PollsPerCommit, MinPollIntervalMs, MaxPollIntervalMs);
        var maxWaitMs = (long)maxCommitIntervals * Math.Max(MinCommitIntervalMs, owner.CommitIntervalMs);
        for (var waitedMs = 0L; ; waitedMs += intervalMs)
        {
            var commits = await app.Commits.ReadAsync(owner, cancellation);
            if (waitedMs >= maxWaitMs || condition(commits))
                return commits;
            await Task.Delay(TimeSpan.FromMilliseconds(intervalMs), app.Time, cancellation);
        }
    }

    // The partition counts are read each time, because an added partition can have records before it has a task.
    private async Task<Dictionary<TopicPartition, long>> EndsOfAsync(
        FlowApp owner, IEnumerable<TopicUse> topics, CancellationToken cancellation)
    {
        var partitions = new List<TopicPartition>();
        var names = topics.Select(static topic => topic.Name).Distinct();
        foreach (var topic in await app.Admin.DescribeTopicsAsync(names, cancellation))
        {
            // Another application has no backlog in a topic that was deleted.
            if (topic.Error == ErrorCode.UnknownTopicOrPartition && owner != _flow.App)
                continue;
            KafkaException.ThrowIfError(topic.Error, $"describing the topic {topic.Name}");
            partitions.AddRange(topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index)));
        }
        var ends = await app.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var (partition, end) in ends)
            KafkaException.ThrowIfError(end.Error, $"listing the offsets of {partition}");
        return ends.ToDictionary(static end => end.Key, static end => end.Value.Offset);
    }
}
