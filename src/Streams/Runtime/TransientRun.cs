using Platform.Streams.Operators;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>
/// Runs a topology once in this process over all partitions of its topics, for a query whose results go to one client. It needs no group and no
/// internal topics, so it starts at once and leaves nothing in the cluster. Its state is on disk, and is deleted at the end.
/// </summary>
internal sealed class TransientRun(Topology topology, StreamsOptions options, StateDirectory directory) : IAsyncDisposable
{
    private const int RecordsPerTurn = 100;
    private static readonly TimeSpan IdleWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan MergeWait = TimeSpan.FromMilliseconds(20);

    private readonly InputFetcher _fetcher = new(InputFetcher.ForMerging(options.ConsumerOptionsFor(topology.ApplicationId)));
    private readonly TaskEnvironment _environment = new()
    {
        OpenGlobalStore = static _ => throw new NotSupportedException("A transient topology cannot have global tables."),
        CoalescesUpdates = options.CacheBytes > 0,
        OnSkipped = options.OnSkippedRecord,
    };

    private Dictionary<TopicPartition, LogRange> _logs = [];
    private InputPartition[] _inputs = [];
    private LocalTopology? _task;
    private long _nextCommitMs;

    /// <summary>Whether records beyond the end offsets at the start are left unread.</summary>
    public bool IsBounded { get; init; }

    public ProcessingCounters Counters => _environment.Counters;

    /// <summary>Fixes the start offsets. No record that is written after this call is missed.</summary>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        var plan = topology.Plan;
        _task = new LocalTopology(plan, _environment, name => directory.OpenTransientStore(plan.ApplicationId, name), static _ => { });
        var sources =
            _task.Graphs.SelectMany(static graph => graph.Subtopology.Sources.Where(static source => !source.IsInternal).Select(source => (graph, source)))
            .ToDictionary(static use => use.source.Name);
        await using var admin = new Client.Admin.AdminClient(options.Client);
        var topics = await admin.DescribeTopicsAsync(sources.Keys, cancellation);
        foreach (var topic in topics)
            KafkaException.ThrowIfError(topic.Error, $"reading the topic {topic.Name}");
        _logs = await LogRange.ReadAsync(
            admin, [.. topics.SelectMany(static topic => topic.Partitions.Select(partition => new TopicPartition(topic.Name, partition.Index)))], cancellation);
        var inputs = new List<InputPartition>();
        // Tables come first, so that a row is joined with a record of the same timestamp.
        foreach (var (partition, log) in _logs.OrderByDescending(log => sources[log.Key.Topic].source.StartsAtEarliest))
        {
            var (graph, source) = sources[partition.Topic];
            var start = source.StartsAtEarliest || options.AutoOffsetReset == Client.Consuming.AutoOffsetReset.Earliest ? log.Start : log.End;
            inputs.Add(new InputPartition(partition, graph) { IsFetchedToEnd = start >= log.End });
            _fetcher.Add(inputs[^1], start);
        }
        _inputs = [.. inputs];
    }

    /// <summary>Processes some records, and waits briefly if there are none. Returns false when a bounded run is complete.</summary>
    public async Task<bool> StepAsync(CancellationToken cancellation)
    {
        if (IsBounded)
            _inputs = Array.FindAll(_inputs, input => !IsComplete(input));
        if (_inputs.Length == 0)
            return false;
        if (InputPartition.Earliest(_inputs) is null)
            await _fetcher.PollAsync(Array.TrueForAll(_inputs, static input => input.IsEmpty) && !_task!.HasState ? IdleWait : MergeWait, cancellation);
        _environment.MaxTimestamp = AppRuntime.MaxTimestampOf(options);
        var count = 0;
        for (; count < RecordsPerTurn && InputPartition.Earliest(_inputs) is { } input && !(IsBounded && IsComplete(input)); count++)
        {
            input.ProcessNext();
            _task!.Settle();
        }
        Counters.CountProcessed(count);
        CommitIfDue();
        return true;
    }

    public async ValueTask DisposeAsync()
    {
        await _fetcher.DisposeAsync();
        if (_task is { HasState: true })
            directory.DeleteTransientStores(topology.ApplicationId);
    }

    // An open transaction ends the readable part of a partition before its high watermark.
    private bool IsComplete(InputPartition input) => _fetcher.NextOffsetOf(input) >= _logs[input.Partition].End || (input.IsEmpty && input.IsFetchedToEnd);

    private void CommitIfDue()
    {
        var now = options.Client.TimeProvider.SteadyMs();
        var cacheBytes = Math.Max(AppRuntime.MinCacheBytes, options.CacheBytes);
        if (now < _nextCommitMs && _task!.Graphs.Sum(static graph => graph.CachedBytes) <= cacheBytes)
            return;
        _task!.Commit();
        TaskGraph.Trim(_task.Graphs, cacheBytes);
        _nextCommitMs = now + options.CommitIntervalMs;
    }
}
