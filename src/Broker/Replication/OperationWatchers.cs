using System.Runtime.InteropServices;
using Platform.Broker.Network;
using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Replication;

/// <summary>Operations that wait for something to happen to one partition. Checked after every change, outside of the
/// partition's lock, since completing an operation sends its response.</summary>
internal sealed class OperationWatchers
{
    // Made when needed: brokers hold partitions by the ten thousand, and hardly anybody waits for most of them.
    private Lock? _lock;
    private List<(DelayedOperation Operation, int Place)>? _operations;
    private Action? _checkNow;
    private volatile bool _any;
    private volatile ConsumedPartition[] _sessions = [];

    /// <summary>True if an operation may be waiting.</summary>
    public bool IsWatched => _any;

    /// <summary>Adds an operation; the caller then tests it once more, in case the condition came true in between.</summary>
    /// <param name="operation">The operation.</param>
    /// <param name="place">Identifies this partition if the operation watches several.</param>
    public void Watch(DelayedOperation operation, int place = 0)
    {
        lock (LazyInitializer.EnsureInitialized(ref _lock))
        {
            _operations ??= [];
            // It takes the place of one that is over: a fetch of ten thousand partitions need not be taken out of each.
            var over = _operations.FindIndex(static one => !one.Operation.WaitsFor(one.Place));
            if (over < 0)
                _operations.Add((operation, place));
            else
                _operations[over] = (operation, place);
            _any = true;
        }
    }

    /// <summary>Reports all changes to a fetch session from now on. The caller then reads the partition.</summary>
    public void Watch(ConsumedPartition partition)
    {
        if (partition.Notifier == this)
            return;
        partition.Notifier = this;
        lock (LazyInitializer.EnsureInitialized(ref _lock))
            _sessions = [.. _sessions.Where(static one => one.IsInSession), partition];
    }

    /// <summary>Tests all operations and forgets those that are complete. A request thread does so after its turn.</summary>
    public void Check()
    {
        foreach (var partition in _sessions)
        {
            if (partition.IsInSession)
                partition.OnChanged();
            else
                RemoveEndedSessions();
        }
        // Most appends find no waiting operation: one volatile read.
        if (_any)
            TurnQueue.Defer(_checkNow ??= CheckNow);
    }

    private void RemoveEndedSessions()
    {
        lock (_lock!)
            _sessions = Array.FindAll(_sessions, static one => one.IsInSession);
    }

    private void CheckNow()
    {
        (DelayedOperation? Operation, int Place) first;
        (DelayedOperation Operation, int Place)[] others;
        // Usually one operation waits, which needs no copy of the list.
        lock (_lock!)
        {
            var operations = CollectionsMarshal.AsSpan(_operations);
            first = operations.IsEmpty ? default : operations[0];
            others = operations.Length > 1 ? operations[1..].ToArray() : [];
        }
        first.Operation?.TryComplete(first.Place);
        foreach (var (operation, place) in others)
            operation.TryComplete(place);
        Forget();
    }

    /// <summary>Forgets operations that completed elsewhere, by a deadline or through another partition.</summary>
    public void Forget()
    {
        if (Volatile.Read(ref _lock) is not { } guard)
            return;
        lock (guard)
        {
            _operations?.RemoveAll(static one => !one.Operation.WaitsFor(one.Place));
            _any = _operations is { Count: > 0 };
        }
    }
}
