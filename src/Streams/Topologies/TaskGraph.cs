using Platform.Streams.Operators;
using Platform.Streams.Records;
using Platform.Streams.State;

namespace Platform.Streams.Topologies;

/// <summary>The operators of one task. It is not thread-safe, and must be discarded when an operator throws.</summary>
internal sealed class TaskGraph
{
    private readonly Func<string, IByteStore> _openStore;
    private readonly Dictionary<Step, object> _parts = [];
    private readonly List<(string Topic, Func<ISourceReader> Create)> _sources = [];
    private readonly List<OperatorState> _states = [];
    private readonly List<Action<long>> _clockListeners = [];

    public TaskGraph(Subtopology subtopology, TaskEnvironment environment, Func<string, IByteStore> openStore)
    {
        Subtopology = subtopology;
        Environment = environment;
        _openStore = openStore;
        foreach (var step in subtopology.Steps)
            step.Connect(this);
    }

    public Subtopology Subtopology { get; }

    public TaskEnvironment Environment { get; }

    /// <summary>Upstream states come first, because flushing one can send coalesced updates to the later ones.</summary>
    public IReadOnlyList<OperatorState> States => _states;

    /// <summary>The position of the input record that is being processed.</summary>
    public (TopicPartition Partition, long Offset) Current { get; set; }

    /// <summary>The time of the current record's source partition if it is out of order there, or else -1.</summary>
    public long PartitionTime { get; set; } = -1;

    /// <summary>The inputs whose records can wait for a table.</summary>
    public InputPartition[] GatedInputs { get; set; } = [];

    /// <summary>The clocks of the steps that have a watermark.</summary>
    public Dictionary<Step, StreamClock> Clocks { get; } = [];

    public bool UsesWallClock => _clockListeners.Count > 0;

    public long CachedBytes => _states.Sum(static state => state.CachedBytes);

    public int PendingUpdates
    {
        get
        {
            var count = 0;
            foreach (var state in _states)
                count += state.PendingUpdates;
            return count;
        }
    }

    public Outlet<TKey, TValue> OutletOf<TKey, TValue>(Step<TKey, TValue> step) => PartOf(step, static () => new Outlet<TKey, TValue>());

    /// <summary>Returns the object that a step shares with later steps of this task.</summary>
    public T PartOf<T>(Step step, Func<T> create) where T : class
    {
        if (!_parts.TryGetValue(step, out var part))
            _parts.Add(step, part = create());
        return (T)part;
    }

    public OperatorContext ContextOf(Step step, byte clockSection = 0)
    {
        var state = new OperatorState(step.StateName!, _openStore(step.StateName!));
        _states.Add(state);
        var flow = Environment.Flow;
        if (flow?.HasWatermark(step) == true)
            Clocks[step] = new StreamClock(state, () => PartitionTime, clockSection);
        // The last writer of its input has ended, so nothing needs the history any more.
        else if (step.LookupTable is not null && StreamClock.IsStoredIn(state, clockSection))
            Clocks[step] = new StreamClock(state, () => PartitionTime, clockSection) { Watermark = long.MaxValue };
        return new(state, Environment.Counters, Environment.CoalescesUpdates)
        {
            Clock = Clocks.GetValueOrDefault(step),
            VersionIntervalMs = flow?.FeedsAwaitedTable(step) == true ? Math.Max(1, flow.App.CommitIntervalMs) : null,
        };
    }

    /// <summary>Returns a clock whose watermark lets it close windows.</summary>
    public StreamClock? FindClockToAdvance()
    {
        foreach (var clock in Clocks.Values)
        {
            if (clock.CanAdvance)
                return clock;
        }
        return null;
    }

    public void AddSource(string topic, Func<ISourceReader> create) => _sources.Add((topic, create));

    public ISourceReader[] CreateReaders(string topic) => [.. _sources.Where(source => source.Topic == topic).Select(static source => source.Create())];

    public void OnWallClock(Action<long> listener) => _clockListeners.Add(listener);

    public void AdvanceWallClock(long now) => _clockListeners.ForEach(listener => listener(now));

    /// <summary>Protects an operator's stream time from timestamps in the far future.</summary>
    public RecordHandler<TKey, TValue> RejectFuture<TKey, TValue>(RecordHandler<TKey, TValue> handler) => (in record) =>
    {
        if (record.Timestamp <= Environment.MaxTimestamp)
            handler(record);
        else
            Skip(new(Current.Partition, Current.Offset, $"The timestamp {record.Timestamp} is so far in the future that it would close all windows."));
    };

    public void Skip(SkippedRecord record)
    {
        Environment.Counters.CountSkipped();
        Environment.OnSkipped?.Invoke(record);
    }

    /// <summary>Shrinks the caches to three quarters of a limit. Call it only after all states were flushed.</summary>
    public static void Trim(IReadOnlyCollection<TaskGraph> graphs, long limit)
    {
        foreach (var all in (bool[])[false, true])
        {
            if (graphs.Sum(static graph => graph.CachedBytes) <= limit / 4 * 3)
                return;
            foreach (var state in graphs.SelectMany(static graph => graph.States))
                state.Evict(all);
        }
    }
}
