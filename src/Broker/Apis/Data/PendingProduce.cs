using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>
/// One produce request, from its appends to its response. All its partitions share one wait and one timer. Several
/// threads can end a partition's step, and only the one that changes its <see cref="Step"/> writes the result.
/// </summary>
internal sealed class PendingProduce(
    ProduceRequest request, RequestContext context, ReplicaManager replicas, ProduceAppender appender,
    Func<PendingProduce, ProduceResponse?> finish) : DelayedOperation, IPendingProduce
{
    private readonly TaskCompletionSource<ProduceResponse?> _result = new();
    private readonly Part[] _parts = new Part[CountPartitions(request)];
    private int _count;

    // The first part that is neither appended nor queued. One thread at a time advances it.
    private int _next;

    // The parts whose append has not ended, plus one until all appends have started.
    private int _unappended = 1;

    // The parts without a result, plus one until all appends have ended.
    private int _unfinished = 1;
    private int _queuedBytes;
    private Action? _resume;
    private bool _hasTimedOut;

    private enum Step
    {
        New,
        Queued,
        AppendingFromQueue,
        AppendingDirectly,
        Appended,
        Replicating,
        Done,
    }

    public ProduceRequest Request => request;

    public RequestContext Context => context;

    public ProduceResponse Response { get; } = new();

    public Task<ProduceResponse?> Result => _result.Task;

    /// <summary>True if one of the partitions has an in-sync follower.</summary>
    public bool HasFollowers { get; private set; }

    /// <summary>An unexpected error. It replaces the response when no append uses the request any longer.</summary>
    public Exception? Failure { get; set; }

    /// <summary>Returns the partition's result, which is final when the request completes.</summary>
    public ProduceResponse.PartitionProduceResponse Add(in PartitionRecords input)
    {
        ref var part = ref _parts[_count++];
        part.Input = input;
        _unappended++;
        _unfinished++;
        HasFollowers = HasFollowers || input.Partition.Isr.Count > 1;
        return part.Result = ProduceResults.WithoutOffsets(input.Partition.Id.Partition);
    }

    public bool TryAppend(Action? resume)
    {
        _resume = resume;
        context.Connection.Produces.Add(this);
        return TryAppendRest();
    }

    public void FailLostPartitions()
    {
        for (var index = 0; index < _count; index++)
        {
            ref var part = ref _parts[index];
            if (part.Input.Partition.CheckLeader(currentLeaderEpoch: -1) == ErrorCode.None)
                continue;
            if (part.TryAdvance(Step.Queued, Step.Done) || part.TryAdvance(Step.AppendingFromQueue, Step.Done))
            {
                Abandon(ref part);
            }
            else if (_resume is { } resume && part.TryAdvance(Step.AppendingDirectly, Step.Done))
            {
                Abandon(ref part);
                if (TryAppendRest())
                    resume();
            }
            else
            {
                TryComplete(index);
            }
        }
    }

    public override bool WaitsFor(int place) => _parts[place].Step == Step.Replicating;

    public override void OnExpired()
    {
        // Kafka serves a connection's requests one by one, so the wait for earlier requests does not count there.
        var leftMs = context.Connection.Produces.LastProgressMs + request.TimeoutMs - replicas.Timers.NowMs;
        if (leftMs > 0 && !IsCompleted)
        {
            replicas.Timers.Schedule(this, leftMs);
            return;
        }
        _hasTimedOut = true;
        for (var index = 0; index < _count; index++)
        {
            ref var part = ref _parts[index];
            if (part.Step != Step.Replicating)
                continue;
            if (EndReplication(ref part, part.Outcome ?? ErrorCode.RequestTimedOut))
                Complete();
            part.Input.Partition.WatermarkWatchers.Forget();
        }
    }

    protected override bool IsSatisfied(int place) =>
        WaitsFor(place) && _parts[place].Outcome is { } outcome && EndReplication(ref _parts[place], outcome);

    protected override void OnComplete() => TurnQueue.Resume(replicas.Time, Respond);

    private static int CountPartitions(ProduceRequest request)
    {
        var count = 0;
        foreach (var topic in request.TopicData)
            count += topic.PartitionData.Count;
        return count;
    }

    private bool TryAppendRest()
    {
        while (_next < _count)
        {
            var index = _next++;
            if (_parts[index].Input.Partition.MustQueueAppends)
                Queue(index);
            else if (!TryAppend(index, Step.New, Step.AppendingDirectly, context.NowMs))
                return false;
        }
        OnAppendEnded();
        return true;
    }

    // The partition's queue keeps the order of the requests.
    private void Queue(int index)
    {
        var (partition, records, _) = _parts[index].Input;
        context.Frame?.HoldForDisk();
        context.Connection.HasDiskBacklog = partition.HasAppendBacklog;
        context.Connection.Order.OnQueuedForDisk(records.SizeInBytes);
        _queuedBytes += records.SizeInBytes;
        _parts[index].Step = Step.Queued;
        partition.Io.Appends.Queue(() =>
            TryAppend(index, Step.Queued, Step.AppendingFromQueue, replicas.Time.GetUtcNow().ToUnixTimeMilliseconds()));
    }

    // Returns false if another thread has abandoned the append.
    private bool TryAppend(int index, Step before, Step during, long nowMs)
    {
        ref var part = ref _parts[index];
        // A copy, because an abandoned part loses its records.
        var input = part.Input;
        if (!part.TryAdvance(before, during))
            return false;
        var appended = Append(input, nowMs);
        if (!part.TryAdvance(during, Step.Appended))
            return false;
        ProduceResults.Fill(part.Result, appended);
        if (appended.Error == ErrorCode.None && request.Acks == Acks.All)
            AwaitReplication(index, appended);
        else
            Interlocked.Decrement(ref _unfinished);
        OnAppendEnded();
        return true;
    }

    private LogAppendInfo Append(in PartitionRecords input, long nowMs)
    {
        try
        {
            return appender.Append(input, request, context, nowMs);
        }
        catch (Exception error)
        {
            Failure ??= error;
            return new() { Error = ErrorCode.UnknownServerError };
        }
    }

    private void AwaitReplication(int index, in LogAppendInfo appended)
    {
        ref var part = ref _parts[index];
        part.EndOffset = appended.LastOffset + 1;
        part.LeaderEpoch = appended.LeaderEpoch;
        part.Step = Step.Replicating;
        if (part.Input.Partition.Log.HighWatermark < part.EndOffset)
            part.Input.Partition.WatermarkWatchers.Watch(this, index);
        // The high watermark may have moved before the watch.
        TryComplete(index);
    }

    // Returns true if this was the request's last open result.
    private bool EndReplication(ref Part part, ErrorCode outcome)
    {
        if (!part.TryAdvance(Step.Replicating, Step.Done))
            return false;
        if (outcome != ErrorCode.None)
            ProduceResults.SetError(part.Result, outcome);
        return Interlocked.Decrement(ref _unfinished) == 0;
    }

    // If the write completes later, the replica truncates it as a follower.
    private void Abandon(ref Part part)
    {
        const ErrorCode error = ErrorCode.NotLeaderOrFollower;
        context.Frame?.PreventReuse();
        part.Input.Partition.Log.OnRefused(part.Input.Records.Memory.Span, error, context.NowMs);
        ProduceResults.SetError(part.Result, error);
        Interlocked.Decrement(ref _unfinished);
        OnAppendEnded();
    }

    private void OnAppendEnded()
    {
        if (Interlocked.Decrement(ref _unappended) > 0)
            return;
        ReleaseRecords();
        if (Volatile.Read(ref _unfinished) > 1)
        {
            replicas.Timers.Schedule(this, request.TimeoutMs);
            if (context.Connection.Produces.Count > 1)
                replicas.Linger?.OnPipelinedProduce();
        }
        if (Interlocked.Decrement(ref _unfinished) > 0 || !TryMarkCompleted())
            return;
        // The responses of one turn leave in one send. Without a loop to resume, the handler returns this one itself.
        if (_resume is null)
            Respond();
        else
            TurnQueue.Defer(Respond);
    }

    // Followers read the records from the log. Otherwise a stalled follower would use up the memory of all producers.
    private void ReleaseRecords()
    {
        foreach (var topic in request.TopicData)
        {
            foreach (var partition in topic.PartitionData)
                partition.Records = default;
        }
        foreach (ref var part in _parts.AsSpan(0, _count))
            part.Input = part.Input with { Records = default };
        context.Frame?.Dispose();
        if (_queuedBytes > 0)
            context.Connection.Order.OnQueuedForDisk(-_queuedBytes);
    }

    private void Respond()
    {
        context.Connection.Produces.OnCompleted(progressMs: _hasTimedOut ? null : replicas.Timers.NowMs);
        ProduceResponse? response = null;
        try
        {
            response = finish(this);
        }
        catch (Exception error)
        {
            Failure ??= error;
        }
        if (Failure is { } failure)
            _result.SetException(failure);
        else
            _result.SetResult(response);
    }

    private struct Part
    {
        public PartitionRecords Input;
        public ProduceResponse.PartitionProduceResponse Result;
        public long EndOffset;
        public int LeaderEpoch;
        public volatile Step Step;

        public readonly ErrorCode? Outcome => WatermarkWait.Outcome(Input.Partition, EndOffset, LeaderEpoch);

        public bool TryAdvance(Step from, Step to) => Interlocked.CompareExchange(ref Step, to, from) == from;
    }
}
