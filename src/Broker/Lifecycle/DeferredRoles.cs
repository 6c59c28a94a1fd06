using Platform.Broker.Replication;
using Platform.Cluster.Diagnosis;

namespace Platform.Broker.Lifecycle;

/// <summary>Partitions that could not be made or opened, because a disk was full or a directory had failed, and that are
/// tried again until they can. Thread-safe.</summary>
internal sealed class DeferredRoles(int brokerId, Action<ClusterEvent> tell, TimeProvider time, ILogger logger)
{
    /// <summary>Most partitions that are tried in one turn, so that turns are short.</summary>
    internal const int MaxPerTurn = 100;

    private readonly Dictionary<TopicIdPartition, long> _sinceMs = [];
    private readonly Queue<TopicIdPartition> _queue = new();
    private readonly Lock _lock = new();
    private int _taken;
    private bool _hasRecovered;

    /// <summary>A partition could not take its role.</summary>
    public void Add(TopicIdPartition partition, IOException problem)
    {
        using var held = _lock.EnterScope();
        if (!_sinceMs.TryAdd(partition, NowMs))
            return;
        logger.RoleFailed(problem, partition.TopicPartition);
        _queue.Enqueue(partition);
        if (_sinceMs.Count == 1)
            Tell(partition, $"broker {brokerId} cannot create the replica of {partition.TopicPartition} and retries every second. "
                + $"Other partitions may be affected too: {problem.Message}");
    }

    /// <summary>A partition took its role, or has none any more.</summary>
    public void Remove(TopicIdPartition partition)
    {
        using var held = _lock.EnterScope();
        if (!_sinceMs.Remove(partition, out var sinceMs))
            return;
        _taken++;
        _hasRecovered = true;
        logger.RoleTaken(partition.TopicPartition, (NowMs - sinceMs) / 1000.0);
        if (_sinceMs.Count > 0)
            return;
        Tell(partition, $"broker {brokerId} has now created "
            + $"{(_taken == 1 ? $"the replica of {partition.TopicPartition}" : $"all {_taken} pending replicas, the last for {partition.TopicPartition}")}");
        _taken = 0;
        _queue.Clear();
    }

    /// <summary>The partitions that have waited longest for a retry.</summary>
    public List<TopicIdPartition> NextTurn()
    {
        using var held = _lock.EnterScope();
        var turn = new List<TopicIdPartition>();
        while (turn.Count < MaxPerTurn && _queue.TryDequeue(out var partition))
        {
            if (_sinceMs.ContainsKey(partition))
                turn.Add(partition);
        }
        turn.ForEach(_queue.Enqueue);
        return turn;
    }

    /// <summary>True if a partition has stopped waiting since the last call.</summary>
    public bool TakeHasRecovered() => Interlocked.Exchange(ref _hasRecovered, false);

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    private void Tell(TopicIdPartition partition, string text) => tell(new ClusterEvent(
        NowMs, ClusterEventKind.PartitionCreation, partition.TopicPartition.ToString(), text,
        $"{ClusterEventKind.PartitionCreation}:{brokerId}@{NowMs}")
    { IsFirstHand = true });
}
