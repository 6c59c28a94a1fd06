using Platform.Broker.Disks;
using Platform.Cluster.Replication;
using Platform.Storage.Directories;

namespace Platform.Broker.Lifecycle;

/// <summary>Each kind has its own threads, so that a role change waits for no other partition's files.</summary>
internal enum ReplicaTaskKind
{
    Role,
    Creation,
    Removal,
}

/// <summary>
/// Runs the work that metadata causes on the threads of the log directories (ADR 35). Tasks that share a key run in the
/// order in which they were added. Thread-safe.
/// </summary>
internal sealed class ReplicaTasks(DirectoryIoSet disks, TimeProvider time, ILogger logger)
{
    private const int ThreadsPerKind = 4;

    // Clients must not learn of a replica before it has its role, because a rejected request can reorder records. A
    // healthy disk finishes a task in less than the extension, so the wait covers any number of partitions.
    private const int MaxWaitMs = 2_000;
    private const int ExtensionPerTaskMs = 5;

    // No client needs a removal. The wait only lets a fast disk finish before the deletion is acknowledged.
    private const int MaxRemovalWaitMs = 200;

    private readonly DirectoryThreads[] _threads =
    [
        new("replica roles", ThreadsPerKind, time),
        new("log creation", ThreadsPerKind, time),
        new("log removal", ThreadsPerKind, time),
    ];

    private readonly Lock _lock = new();

    // The last unfinished task of each key.
    private readonly Dictionary<ReplicaKey, Entry> _last = [];

    // The unfinished tasks that delay the current metadata image.
    private readonly HashSet<Entry> _awaited = [];
    private int _awaitedRemovals;
    private long _waitStartMs;
    private long _extensionMs;
    private Action? _wake;

    private bool _hasLateResults;
    private TaskCompletionSource? _idle;

    public bool IsIdle
    {
        get
        {
            lock (_lock)
                return _last.Count == 0;
        }
    }

    public bool IsPending(ReplicaKey key)
    {
        lock (_lock)
            return _last.ContainsKey(key);
    }

    /// <summary>Returns at once.</summary>
    /// <param name="kind">Selects the threads.</param>
    /// <param name="keys">At least one key.</param>
    /// <param name="locate">Finds the directory, without a disk call, after the earlier tasks have finished.</param>
    /// <param name="work">May block.</param>
    public void Add(ReplicaTaskKind kind, ReplicaKey[] keys, Func<LogDirectory> locate, Action work)
    {
        var entry = new Entry(kind, keys, locate, work);
        lock (_lock)
        {
            foreach (var key in keys)
            {
                if (_last.TryGetValue(key, out var earlier) && earlier != entry)
                {
                    earlier.Successors.Add(entry);
                    entry.Predecessors++;
                    entry.IsOverdue |= earlier.IsOverdue;
                }
                _last[key] = entry;
            }
            if (!entry.IsOverdue && _awaited.Add(entry) && kind == ReplicaTaskKind.Removal)
                _awaitedRemovals++;
            if (entry.Predecessors == 0)
                Start(entry);
        }
    }

    /// <summary>Starts the wait of a metadata image. It covers the tasks that are added from now on.</summary>
    public void BeginWait()
    {
        lock (_lock)
        {
            _awaited.Clear();
            _awaitedRemovals = 0;
            _waitStartMs = time.SteadyMs();
            _extensionMs = 0;
        }
    }

    /// <inheritdoc cref="Metadata.IMetadataPublisher.RemainingWaitMs"/>
    public int RemainingWaitMs(Action wake)
    {
        lock (_lock)
        {
            var limitMs = _awaited.Count > _awaitedRemovals ? MaxWaitMs + _extensionMs : MaxRemovalWaitMs;
            var remainingMs = _waitStartMs + limitMs - time.SteadyMs();
            if (_awaited.Count > 0 && remainingMs > 0)
            {
                _wake = wake;
                return (int)remainingMs;
            }
            _wake = null;
            // A topic that is created again must still wait for a removal.
            foreach (var entry in _awaited)
                entry.IsOverdue = entry.Kind != ReplicaTaskKind.Removal;
            return 0;
        }
    }

    /// <summary>True if an overdue task has finished since the last call.</summary>
    public bool TakeLateResults() => Interlocked.Exchange(ref _hasLateResults, false);

    public Task WhenIdleAsync()
    {
        lock (_lock)
            return _last.Count == 0 ? Task.CompletedTask : (_idle ??= Background.NewCompletion(time)).Task;
    }

    private void Start(Entry entry)
    {
        var directory = entry.Locate();
        if (disks.Of(directory).OwnHealth == DiskHealth.Stalled)
        {
            entry.IsOverdue = true;
            StopAwaiting(entry);
        }
        _threads[(int)entry.Kind].Of(directory).Queue(() => Run(entry));
    }

    private void Run(Entry entry)
    {
        try
        {
            entry.Work();
        }
        catch (Exception error)
        {
            logger.MaintenanceFailed(error, "applying metadata to a replica");
        }
        lock (_lock)
            Finish(entry);
    }

    private void Finish(Entry entry)
    {
        foreach (var key in entry.Keys)
        {
            if (_last.GetValueOrDefault(key) == entry)
                _last.Remove(key);
        }
        foreach (var successor in entry.Successors)
        {
            if (--successor.Predecessors == 0)
                Start(successor);
        }
        if (entry.IsOverdue)
            Volatile.Write(ref _hasLateResults, true);
        else
            Extend();
        StopAwaiting(entry);
        if (_last.Count > 0)
            return;
        // A startup adds a task for every replica.
        _last.TrimExcess();
        _awaited.TrimExcess();
        Interlocked.Exchange(ref _idle, null)?.SetResult();
    }

    // Many fast tasks must not prolong the wait for one that is stuck.
    private void Extend() => _extensionMs = Math.Min(_extensionMs + ExtensionPerTaskMs, time.SteadyMs() - _waitStartMs);

    private void StopAwaiting(Entry entry)
    {
        if (!_awaited.Remove(entry))
            return;
        if (entry.Kind == ReplicaTaskKind.Removal)
            _awaitedRemovals--;
        if (_awaited.Count == _awaitedRemovals)
            _wake?.Invoke();
    }

    private sealed class Entry(ReplicaTaskKind kind, ReplicaKey[] keys, Func<LogDirectory> locate, Action work)
    {
        public ReplicaTaskKind Kind => kind;

        public ReplicaKey[] Keys => keys;

        public Func<LogDirectory> Locate => locate;

        public Action Work => work;

        /// <summary>The tasks that directly follow this one, once for each shared key.</summary>
        public List<Entry> Successors { get; } = [];

        /// <summary>The number of keys on which an earlier task is unfinished.</summary>
        public int Predecessors { get; set; }

        /// <summary>True if metadata waits neither for this task nor for those that are added behind it.</summary>
        public bool IsOverdue { get; set; }
    }
}
