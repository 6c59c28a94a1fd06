using Platform.Client.Consuming;
using Platform.Streams.Operators;
using Platform.Streams.Storage;
using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>
/// Runs a topology in this process over all partitions of its topics, for a query whose results go to one client. It
/// needs no group and no internal topics, so it starts at once and leaves nothing in the cluster. Its state is on disk,
/// and is deleted at the end.
/// </summary>
internal sealed class TransientRun : IAsyncDisposable
{
    private const int MaxTurnMs = 20;
    private const int RecordsPerCacheCheck = 100;
    private const int LargeRecordBytes = 16 << 10;
    private const int DiscoveryIntervalMs = 2_000;
    private static readonly TimeSpan IdleWait = TimeSpan.FromMilliseconds(500);
    private static readonly TimeSpan CommitWait = TimeSpan.FromMilliseconds(20);

    private readonly TopologyPlan _plan;
    private readonly StreamsOptions _options;
    private readonly StateDirectory _directory;
    private readonly BufferBudget _budget;
    private readonly TransientInput _input;
    private readonly TaskEnvironment _environment;
    private readonly List<TopicUse> _topics;
    private readonly bool _hasState;
    private readonly Dictionary<string, int> _partitionCounts = [];

    private List<Source> _sources = [];
    private TransientTasks? _tasks;
    private long _countedCacheBytes;
    private long _nextCommitMs;
    private long _nextDiscoveryMs;
    private bool _hasUncommittedRecords;

    /// <summary>Large input since the last commit. A cache learns the size of its rows only by writing.</summary>
    private long _largeRecordBytes;

    public TransientRun(Topology topology, StreamsOptions options, StateDirectory directory, BufferBudget budget)
    {
        _plan = topology.Plan;
        _options = options;
        _directory = directory;
        _budget = budget;
        _hasState = _plan.Subtopologies.Any(static part => part.StateNames.Count > 0);
        _input = new TransientInput(options.Client with { ClientId = _plan.ApplicationId }, budget, _hasState);
        // Tables come first, so that a row is joined with a record of the same timestamp.
        _topics = [.. _plan.Subtopologies.SelectMany(static part => part.Sources)
            .Where(static topic => !topic.IsInternal).OrderByDescending(static topic => topic.StartsAtEarliest)];
        _environment = new()
        {
            OpenGlobalStore = static _ => throw new NotSupportedException("A transient run has no global tables."),
            CoalescesUpdates = options.CacheBytes > 0,
            OnSkipped = options.OnSkippedRecord,
        };
    }

    /// <summary>The offsets that a bounded run reads. Null if the run has no end.</summary>
    public IReadOnlyDictionary<TopicPartition, LogRange>? Ranges { get; init; }

    /// <summary>Whether results depend on stream time. Each partition then has a task, as in an application.</summary>
    public bool UsesStreamTime { get; init; }

    public ProcessingCounters Counters => _environment.Counters;

    /// <summary>The number of offsets that a bounded run has yet to read.</summary>
    public long RemainingOffsets => _input.Buffers.Sum(static buffer => buffer.End - buffer.NextOffset);

    private long NowMs => _options.Client.TimeProvider.SteadyMs();

    /// <summary>Fixes the start offsets. No record that is written after this call is missed.</summary>
    public async Task OpenAsync(CancellationToken cancellation)
    {
        var logs = Ranges ?? await FindNewPartitionsAsync(cancellation);
        var counts = logs.Keys.CountBy(static partition => partition.Topic).ToDictionary();
        _tasks = new(_plan, _environment, _directory, UsesStreamTime ? new TopicLayout(_plan, counts) : null);
        Add(logs, startsAtEarliest: Ranges is not null || _options.AutoOffsetReset == AutoOffsetReset.Earliest);
    }

    /// <summary>
    /// Processes records until <paramref name="hasEnoughResults"/> is true or the turn is over, and waits briefly if
    /// there are none. Returns false when a bounded run is complete.
    /// </summary>
    public async Task<bool> StepAsync(Func<bool> hasEnoughResults, CancellationToken cancellation)
    {
        // A backlog must not keep its thread from other requests.
        await Task.Yield();
        if (Ranges is null && NowMs >= _nextDiscoveryMs)
            await DiscoverAsync(cancellation);
        if (Earliest() is null)
        {
            if (Ranges is not null && RemainingOffsets == 0)
                return false;
            // An unavailable partition must not block the queries of other topics.
            if (_input.IsOverdraftStuck)
                ReleaseMemory();
            await _input.PollAsync(_hasUncommittedRecords ? CommitWait : IdleWait, cancellation);
        }
        _environment.MaxTimestamp = AppRuntime.MaxTimestampOf(_options);
        var turnEndMs = NowMs + MaxTurnMs;
        for (var count = 1; Earliest() is { } source; count++)
        {
            ProcessNext(source);
            // Checking after a record guarantees progress in each turn.
            if (_input.IsOverdraftDue)
                ReleaseMemory();
            if (count % RecordsPerCacheCheck == 0)
                CommitIfDue();
            if (hasEnoughResults() || NowMs >= turnEndMs)
                break;
        }
        CommitIfDue();
        return true;
    }

    /// <summary>Frees buffers and caches while the client does not read. This can send results.</summary>
    public void ReleaseMemory()
    {
        foreach (var source in _sources)
        {
            // A skipped record is already reported, so it must not be decoded again.
            if (source.Head is { IsEmpty: false, HeadTimestamp: < 0 })
                ProcessNext(source);
            source.Head = NewHead(source.Buffer.Partition);
        }
        _input.Release();
        Commit(cacheBytes: 0);
    }

    public async ValueTask DisposeAsync()
    {
        CountCache(0);
        await _input.DisposeAsync();
        if (_hasState)
            _directory.DeleteTransientStores(_plan.ApplicationId);
    }

    /// <summary>The partition with the earliest next record. Null if an earlier one may still be at a broker.</summary>
    private Source? Earliest()
    {
        // Without state, the order across partitions changes no result, so it is kept only while memory allows.
        var waitsForAll = _hasState || !_budget.IsExceeded;
        Source? earliest = null;
        foreach (var source in _sources)
        {
            var head = source.Head;
            if (waitsForAll && source.Buffer.NeedsFetch)
                return null;
            if (head.IsEmpty && source.Buffer.Records.TryPeek(out var next))
                head.Add(next);
            if (!head.IsEmpty && (earliest is null || head.HeadTimestamp < earliest.Head.HeadTimestamp))
                earliest = source;
        }
        if (earliest is null)
            _sources.ForEach(static source => source.IdleSinceMs = null);
        var mayWait = earliest is not null && _topics.Count > 1 && _options.MaxTaskIdle > TimeSpan.Zero;
        return mayWait && WaitsForIdlePartition() ? null : earliest;
    }

    /// <summary>Applies <c>max.task.idle.ms</c> to the partitions of a join that are read to their end.</summary>
    private bool WaitsForIdlePartition()
    {
        var now = NowMs;
        foreach (var source in _sources)
        {
            source.IdleSinceMs = source.Head.IsEmpty ? source.IdleSinceMs ?? now : null;
            source.Buffer.IsAwaited = now - source.IdleSinceMs < _options.MaxTaskIdle.TotalMilliseconds;
        }
        return _sources.Exists(static source => source.Buffer.IsAwaited);
    }

    private void ProcessNext(Source source)
    {
        if (_input.Take(source.Buffer).Size is > LargeRecordBytes and var size)
            _largeRecordBytes += size;
        source.Head.ProcessNext();
        _tasks!.Settle();
        _hasUncommittedRecords = _hasState;
    }

    private async Task<Dictionary<TopicPartition, LogRange>> FindNewPartitionsAsync(CancellationToken cancellation)
    {
        _nextDiscoveryMs = NowMs + DiscoveryIntervalMs;
        var admin = _input.Fetcher.Admin;
        var added = new List<TopicPartition>();
        foreach (var topic in await admin.DescribeTopicsAsync(_topics.Select(static use => use.Name), cancellation))
        {
            KafkaException.ThrowIfError(topic.Error, $"reading the topic {topic.Name}");
            for (var index = _partitionCounts.GetValueOrDefault(topic.Name); index < topic.Partitions.Count; index++)
                added.Add(new TopicPartition(topic.Name, index));
        }
        return await LogRange.ReadAsync(admin, added, cancellation);
    }

    private async Task DiscoverAsync(CancellationToken cancellation)
    {
        try
        {
            var added = await FindNewPartitionsAsync(cancellation);
            if (added.Keys.Select(static one => one.Topic).FirstOrDefault(ReliesOnPartitioningOf) is { } topic)
            {
                throw new StreamsException($"Partitions were added to the topic {topic}. Its keys have moved, "
                    + "so the windows of this query are no longer valid. Run the query again.");
            }
            Add(added, startsAtEarliest: true);
        }
        catch (KafkaException error) when (error.Code.IsRetriable())
        {
            // A query outlasts an outage of the cluster, and the next attempt finds the same partitions.
        }
    }

    private bool ReliesOnPartitioningOf(string topic) =>
        UsesStreamTime && _plan.Subtopologies.Any(part => part.ReliesOnPartitioningOf(topic));

    private void Add(IReadOnlyDictionary<TopicPartition, LogRange> logs, bool startsAtEarliest)
    {
        foreach (var (topic, count) in logs.Keys.CountBy(static partition => partition.Topic))
            _partitionCounts[topic] = _partitionCounts.GetValueOrDefault(topic) + count;
        foreach (var (partition, log) in logs)
        {
            var start = startsAtEarliest || _topics[IndexOfTopic(partition)].StartsAtEarliest ? log.Start : log.End;
            var buffer = _input.Add(partition, start, Ranges is null ? long.MaxValue : log.End);
            buffer.ReadableEnd = log.End;
            _sources.Add(new Source(buffer) { Head = NewHead(partition) });
        }
        _sources = [.. _sources.OrderBy(source => IndexOfTopic(source.Buffer.Partition))];
    }

    private InputPartition NewHead(TopicPartition partition) => new(partition, _tasks!.GraphOf(partition))
    {
        Observer = ReliesOnPartitioningOf(partition.Topic)
            ? _options.WatchPartitioning?.Invoke(partition, _partitionCounts[partition.Topic])
            : null,
    };

    private int IndexOfTopic(TopicPartition partition) => _topics.FindIndex(topic => topic.Name == partition.Topic);

    private void CommitIfDue()
    {
        if (!_hasState)
            return;
        CountCache(_tasks!.CachedBytes + (sizeof(char) * _largeRecordBytes));
        var limit = _budget.IsExceeded
            ? TransientInput.GuaranteedBytes
            : Math.Max(AppRuntime.MinCacheBytes, _options.CacheBytes);
        if (NowMs >= _nextCommitMs || _countedCacheBytes > limit)
            Commit(_largeRecordBytes > 0 ? 0 : limit);
    }

    private void Commit(long cacheBytes)
    {
        _tasks!.Commit(cacheBytes);
        CountCache(_tasks.CachedBytes);
        _hasUncommittedRecords = false;
        _largeRecordBytes = 0;
        _nextCommitMs = NowMs + _options.CommitIntervalMs;
    }

    private void CountCache(long bytes)
    {
        _budget.Add(bytes - _countedCacheBytes);
        _countedCacheBytes = bytes;
    }

    private sealed record Source(PartitionBuffer Buffer)
    {
        /// <summary>Is empty, or has the first record of the buffer in decoded form.</summary>
        public required InputPartition Head { get; set; }

        /// <summary>Since when records of other partitions have waited for this one.</summary>
        public long? IdleSinceMs { get; set; }
    }
}
