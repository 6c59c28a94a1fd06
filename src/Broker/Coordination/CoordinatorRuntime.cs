using System.Collections.Concurrent;
using Platform.Cluster.Coordination;
using Platform.Storage;

namespace Platform.Broker.Coordination;

/// <summary>
/// Runs the shards of one coordinator: one for each partition of its topic that this broker leads. Called from
/// connections, from the metadata publisher and from the replica manager, on any thread.
/// </summary>
internal sealed class CoordinatorRuntime(CoordinatorSettings settings, TimeProvider time)
{
    private const int FirstLoadBackoffMs = 1_000;
    private const int MaxLoadBackoffMs = 60_000;

    private readonly ConcurrentDictionary<int, FailedLoad> _failedLoads = new();
    private readonly ConcurrentDictionary<int, CoordinatorPartition> _partitions = new();
    private readonly Lock _elections = new();
    private long _lastRequestId;

    /// <summary>The partitions that are led here, loaded or not, in their order.</summary>
    public IReadOnlyList<int> Partitions => [.. _partitions.Keys.Order()];

    /// <summary>This broker leads a partition from now on; its shard is loaded in the background.</summary>
    public void OnElection(int partition, int leaderEpoch)
    {
        // Outside the lock of the elections, because it waits for an append in flight.
        if (settings.OutlivesEpochs && _partitions.TryGetValue(partition, out var led)
            && led.LeaderEpoch < leaderEpoch && led.TryLeadOn(leaderEpoch))
            return;
        CoordinatorPartition? old;
        CoordinatorPartition elected;
        lock (_elections)
        {
            if (_partitions.TryGetValue(partition, out old) && old.LeaderEpoch >= leaderEpoch)
                return;
            _partitions[partition] = elected = NewPartition(partition, leaderEpoch);
        }
        old?.Close();
        Load(elected, FirstLoadBackoffMs);
    }

    /// <summary>Another broker leads a partition; who waits for an answer is told so.</summary>
    public void OnResignation(int partition)
    {
        CoordinatorPartition? old;
        lock (_elections)
            _partitions.TryRemove(partition, out old);
        old?.Close();
    }

    /// <summary>This broker leads nothing any more.</summary>
    public void Retire()
    {
        foreach (var partition in Partitions)
            OnResignation(partition);
    }

    /// <summary>More of a partition may be committed. Call it without any lock: it answers requests.</summary>
    public void OnHighWatermark(int partition)
    {
        if (_partitions.TryGetValue(partition, out var led))
            led.OnHighWatermark();
    }

    /// <summary>Fires timers, retries failed loads, and gives up on answers that waited too long.</summary>
    public void OnTick()
    {
        foreach (var partition in Partitions)
            if (_partitions.TryGetValue(partition, out var led))
                led.OnTick();
        foreach (var entry in _failedLoads)
        {
            if (entry.Value.RetryAtMs <= time.SteadyMs() && _failedLoads.TryRemove(entry))
                Reload(entry.Key, entry.Value);
        }
    }

    /// <summary>Topics are gone; shards forget what they know of them.</summary>
    public void OnTopicsDeleted()
    {
        foreach (var partition in Partitions)
            if (_partitions.TryGetValue(partition, out var led))
                led.OnTopicsDeleted();
    }

    /// <summary>Handles a request on one shard.</summary>
    /// <param name="partition">The shard.</param>
    /// <param name="request">The request.</param>
    /// <param name="client">Version and client; its token is not used.</param>
    /// <param name="onError">The answer that stands for an error.</param>
    /// <param name="transaction">The coordinator's word, when the records are part of a transaction.</param>
    /// <returns>The answer; it may take as long as a rebalance. Never faults.</returns>
    public Task<TResponse> HandleAsync<TResponse>(
        int partition,
        IRequest<TResponse> request,
        CoordinatorRequestContext client,
        Func<ErrorCode, TResponse> onError,
        TransactionAppend transaction = default)
        where TResponse : class, IResponse, new()
    {
        if (!_partitions.TryGetValue(partition, out var led))
            return Task.FromResult(onError(ErrorCode.NotCoordinator));

        var pending = new PendingRequest<TResponse>(onError);
        var context = client with { RequestId = Interlocked.Increment(ref _lastRequestId) };
        led.Handle(request, context, pending, transaction);
        return pending.Answer;
    }

    /// <summary>Runs an operation on one shard that is no request.</summary>
    /// <returns>None; NotCoordinator when the partition is not led here in that epoch; or why nothing was
    /// appended.</returns>
    public ErrorCode Invoke(int partition, int leaderEpoch, Func<ICoordinatorShard, long, CoordinatorResult> operation) =>
        _partitions.TryGetValue(partition, out var led) && led.LeaderEpoch == leaderEpoch
            ? led.Invoke(operation)
            : ErrorCode.NotCoordinator;

    /// <summary>While the disk of a shard that is led here is slow, continues in that shard's queue.</summary>
    public ThreadSwitch ToThreadIfSlow(int partition) =>
        _partitions.TryGetValue(partition, out var led) && settings.Log.QueueWhileSlow(led.Partition) is { } queue ? new(queue.Queue) : default;

    /// <summary>Runs an operation on all shards that are loaded here. It does not wait for those on a slow disk.</summary>
    public void InvokeAll(Func<ICoordinatorShard, long, CoordinatorResult> operation)
    {
        foreach (var partition in Partitions)
        {
            if (_partitions.TryGetValue(partition, out var led))
                RunOrQueue(led.Partition, () => led.Invoke(operation));
        }
    }

    /// <summary>Runs background work that uses a partition's log, in its queue if the caller must not wait.</summary>
    public void RunOrQueue(TopicPartition partition, Action work)
    {
        if (settings.Log.QueueWhileSlow(partition) is { } queue)
            queue.Queue(Run);
        else
            Run();

        void Run()
        {
            try
            {
                work();
            }
            catch (Exception error)
            {
                settings.Logger.OperationFailed(error, partition);
            }
        }
    }

    /// <summary>The epoch in which this broker leads a partition; null when it does not.</summary>
    public int? LeaderEpochOf(int partition) => _partitions.GetValueOrDefault(partition)?.LeaderEpoch;

    /// <summary>True while this broker leads a partition in an epoch.</summary>
    public bool IsLed(int partition, int leaderEpoch) =>
        _partitions.TryGetValue(partition, out var led) && led.LeaderEpoch == leaderEpoch;

    /// <summary>Ends a transaction that has records in a partition; see
    /// <see cref="CoordinatorPartition.EndTransaction"/>.</summary>
    public (ErrorCode Error, long EndOffset, int LeaderEpoch) EndTransaction(
        int partition, ProducerIdAndEpoch producer, bool isCommitted, byte[] marker, TransactionAppend transaction) =>
        _partitions.TryGetValue(partition, out var led)
            ? led.EndTransaction(producer, isCommitted, marker, transaction)
            : (ErrorCode.NotLeaderOrFollower, -1, -1);

    private CoordinatorPartition NewPartition(int partition, int leaderEpoch) =>
        new(new TopicPartition(settings.Topic, partition), leaderEpoch, settings.NewShard(), settings, time);

    private void Load(CoordinatorPartition target, int backoffMs) => settings.RunLater(() =>
    {
        if (new CoordinatorLoader(target, settings, time).TryLoad())
            return;
        var partition = target.Partition.Partition;
        lock (_elections)
        {
            if (_partitions.GetValueOrDefault(partition) == target)
                _failedLoads[partition] = new FailedLoad(target, time.SteadyMs() + backoffMs, backoffMs);
        }
    });

    // The failed shard has replayed a part of the log, so the retry needs an empty one.
    private void Reload(int partition, FailedLoad failed)
    {
        var fresh = NewPartition(partition, failed.Target.LeaderEpoch);
        lock (_elections)
        {
            if (!_partitions.TryUpdate(partition, fresh, failed.Target))
                return;
        }
        Load(fresh, Math.Min(2 * failed.BackoffMs, MaxLoadBackoffMs));
    }

    private sealed record FailedLoad(CoordinatorPartition Target, long RetryAtMs, int BackoffMs);
}
