using Platform.Client.Admin;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

using Offsets = IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>;

/// <summary>Promises that the backlog has no earlier record beyond some offsets.</summary>
/// <param name="Time">The time up to which state may expire once a task has reached the offsets.</param>
/// <param name="HasBacklog">Whether an earlier task lags. If none does, the offsets cover all earlier input.</param>
/// <param name="Ends">The end offsets of the step's input topics that other tasks write.</param>
internal sealed record Watermark(long Time, bool HasBacklog, Dictionary<TopicPartition, long> Ends)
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

    /// <summary>Spans two commits. A source partition that still lags then has a backlog.</summary>
    private const int SourcePolls = 4;

    /// <summary>Spans two watermarks of an earlier step and their commit.</summary>
    private const int HeldStepPolls = 3 * SourcePolls;

    private readonly Dataflow _flow = app.Flow;
    private long _nextStartMs;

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
            var owner = sources.Key;
            var ends = await EndsOfAsync(sources, cancellation);
            var commits = await AwaitCommitsAsync(owner, ends, SourcePolls, cancellation);
            foreach (var partition in Lagging(ends, commits))
                AddBacklog(owner, PartitionTimeOf(owner, partition, commits));
        }
        foreach (var step in upstream)
        {
            var owner = _flow.AppOf(step);
            var canHoldResults = step.IsWindowed && _flow.HasWatermark(step);
            if (canHoldResults && await BacklogTimeOfAsync(step, cancellation) is { } held)
                AddBacklog(owner, held);
            if (step.Source is not { } topic || !_flow.IsRelayed(topic) || IsReadLast(step))
                continue;
            await AwaitCommitsAsync(owner, await EndsOfAsync([topic], cancellation), int.MaxValue, cancellation);
        }
        // A record beyond the sources' end offsets was appended after all that the step had seen, so it can be late.
        var time = backlogTimes.Count == 0
            ? latestTimestamp
            : backlogTimes.Min() - upstream.Sum(static step => step.ResultDelayMs);
        return new(time, backlogTimes.Count > 0, await EndsOfAsync(inputs.Where(_flow.IsRelayed), cancellation));

        void AddBacklog(FlowApp owner, long time) => backlogTimes.Add(_flow.SharesEventTime(owner) ? time : -1);
    }

    // Returns null once an earlier step has closed the windows for all records that it has committed so far.
    private async Task<long?> BacklogTimeOfAsync(Step step, CancellationToken cancellation)
    {
        var commits = await CommitsOfAsync(_flow.AppOf(step), cancellation);
        if (PositionsIn(commits).Max(position => position.LatestTimeOf(step.StateName!)) is not { } latest)
            return null;
        var last = await AwaitCommitsAsync(_flow.AppOf(step), HasCaughtUp, HeldStepPolls, cancellation);
        return HasCaughtUp(last) ? null : HeldTimeOf(step, last);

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

    private Task<Offsets> AwaitCommitsAsync(
        FlowApp owner, Dictionary<TopicPartition, long> ends, int maxPolls, CancellationToken cancellation) =>
        AwaitCommitsAsync(owner, commits => Lagging(ends, commits).Count == 0, maxPolls, cancellation);

    private async Task<Offsets> AwaitCommitsAsync(
        FlowApp owner, Func<Offsets, bool> condition, int maxPolls, CancellationToken cancellation)
    {
        var intervalMs = Math.Clamp(owner.CommitIntervalMs / 2, MinPollIntervalMs, MaxPollIntervalMs);
        for (var poll = 0; ; poll++)
        {
            var commits = await CommitsOfAsync(owner, cancellation);
            if (poll == maxPolls || condition(commits))
                return commits;
            await Task.Delay(TimeSpan.FromMilliseconds(intervalMs), app.Time, cancellation);
        }
    }

    private async Task<Offsets> CommitsOfAsync(FlowApp owner, CancellationToken cancellation) =>
        await app.Admin.ListGroupOffsetsAsync(owner.Plan.ApplicationId, cancellation: cancellation);

    // The partition counts are read each time, because an added partition can have records before it has a task.
    private async Task<Dictionary<TopicPartition, long>> EndsOfAsync(
        IEnumerable<TopicUse> topics, CancellationToken cancellation)
    {
        var partitions = new List<TopicPartition>();
        var names = topics.Select(static topic => topic.Name).Distinct();
        foreach (var topic in await app.Admin.DescribeTopicsAsync(names, cancellation))
        {
            KafkaException.ThrowIfError(topic.Error, $"describing the topic {topic.Name}");
            partitions.AddRange(topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index)));
        }
        var ends = await app.Admin.ListOffsetsAsync(partitions, OffsetSpec.Latest, cancellation);
        foreach (var (partition, end) in ends)
            KafkaException.ThrowIfError(end.Error, $"listing the offsets of {partition}");
        return ends.ToDictionary(static end => end.Key, static end => end.Value.Offset);
    }
}
