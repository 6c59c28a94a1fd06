using Platform.Cluster.Coordination;
using Platform.Storage;

namespace Platform.Broker.Coordination;

/// <summary>
/// One shard with its log: a partition that this broker leads. Everything happens under one lock, in the
/// order: shard decides, log appends, shard applies, effects. Answers are given when the lock is released. While the disk
/// is slow, the operations that return nothing wait for that lock in a queue, and not on the caller's thread.
/// </summary>
internal sealed class CoordinatorPartition(
    TopicPartition partition, int leaderEpoch, ICoordinatorShard shard, CoordinatorSettings settings, TimeProvider time)
{
    private const int ForgetDeletedAgainMs = 1_000;
    private readonly Lock _lock = new();
    private readonly CoordinatorTimers _timers = new();
    private readonly CoordinatorAnswers _answers = new();
    private readonly Queue<(long Offset, CommittedEffect Effect)> _uncommitted = new();
    private readonly CoordinatorLogWriter _writer = new(partition, settings.Log);
    private readonly WallClock _clock = new(time);
    private CoordinatorPartitionState _state = CoordinatorPartitionState.Loading;
    // Reads see all that was written, so that their answers wait for the last write before them.
    private long _lastWrittenOffset;
    private long _highWatermark = -1;
    // Rings at the next deadline. Nobody looks at the timers of groups in which nothing happens.
    private ITimer? _alarm;
    private long _alarmAtMs = long.MaxValue;
    // When to look for what the shard still knows of topics that are gone; at first they may have gone before it was loaded.
    private long _forgetDeletedAtMs = long.MinValue;
    // True while stored offsets belong to deleted or undeleted topics, because the records that move them could not be appended.
    private bool _areOffsetsMisplaced;
    // 1 from the start of a tick until it has run, so that ticks do not pile up behind a slow append.
    private int _isTickPending;

    /// <summary>Which partition.</summary>
    public TopicPartition Partition { get; } = partition;

    /// <summary>The epoch in which it is led here.</summary>
    public int LeaderEpoch { get; private set; } = leaderEpoch;

    /// <summary>The shard, for its loader alone, until <see cref="Activate"/>.</summary>
    public ICoordinatorShard Shard { get; } = shard;

    /// <summary>False once the partition was resigned, so that its loader may stop.</summary>
    public bool IsWanted
    {
        get
        {
            lock (_lock)
                return _state == CoordinatorPartitionState.Loading;
        }
    }

    /// <summary>The shard has replayed its log, which ended at an offset.</summary>
    public void Activate(long logEndOffset) => Run(final =>
    {
        if (_state != CoordinatorPartitionState.Loading)
            return;
        _state = CoordinatorPartitionState.Active;
        _lastWrittenOffset = logEndOffset;
        var nowMs = Now();
        Execute(Shard.OnLoaded(nowMs), nowMs, final);
        ForgetDeleted(nowMs, final);
    });

    /// <summary>This broker leads the partition in a newer epoch, as when a replica was taken away.</summary>
    /// <returns>False when the shard must be loaded anew: it does not hold all of the log, of which another leader may have written
    /// the end.</returns>
    public bool TryLeadOn(int leaderEpoch)
    {
        lock (_lock)
        {
            if (_state != CoordinatorPartitionState.Active
                || settings.Log.Read(Partition, _lastWrittenOffset, maxBytes: 1) is not { Error: ErrorCode.None, Batches.IsEmpty: true })
                return false;
            LeaderEpoch = leaderEpoch;
            return true;
        }
    }

    /// <summary>The partition is led elsewhere, or cannot be loaded. Whoever waits is told so.</summary>
    public void Close() => RunOrQueue(final =>
    {
        _state = CoordinatorPartitionState.Closed;
        _alarm?.Dispose();
        _uncommitted.Clear();
        _answers.FailAll(ErrorCode.NotCoordinator, final);
    });

    /// <summary>Handles a request; it is answered now or later, in any case once.</summary>
    public void Handle(
        IRequest request, CoordinatorRequestContext context, PendingRequest pending, TransactionAppend transaction = default)
    {
        if (settings.Log.QueueWhileSlow(Partition) is { } queue)
            queue.Queue(() => HandleNow(request, context, pending, transaction));
        else
            HandleNow(request, context, pending, transaction);
    }

    private void HandleNow(IRequest request, CoordinatorRequestContext context, PendingRequest pending, TransactionAppend transaction)
    {
        var refusal = ErrorCode.None;
        Run(final =>
        {
            refusal = _state switch
            {
                CoordinatorPartitionState.Active when _areOffsetsMisplaced && UsesOffsets(request) => ErrorCode.CoordinatorLoadInProgress,
                CoordinatorPartitionState.Active => ErrorCode.None,
                CoordinatorPartitionState.Loading => ErrorCode.CoordinatorLoadInProgress,
                _ => ErrorCode.NotCoordinator,
            };
            if (refusal != ErrorCode.None)
                return;
            _answers.Add(context.RequestId, pending);
            var nowMs = Now();
            if (!TryExecute(() => Shard.Handle(request, context, nowMs), nowMs, final, transaction))
                _answers.Fail(context.RequestId, ErrorCode.UnknownServerError, final);
        });
        if (refusal != ErrorCode.None)
            pending.Fail(refusal);
    }

    /// <summary>Runs an operation that is no request.</summary>
    /// <returns>None; or why its records were not appended.</returns>
    public ErrorCode Invoke(Func<ICoordinatorShard, long, CoordinatorResult> operation)
    {
        var error = ErrorCode.NotCoordinator;
        Run(final =>
        {
            if (_state != CoordinatorPartitionState.Active)
                return;
            var nowMs = Now();
            error = Execute(operation(Shard, nowMs), nowMs, final);
        });
        return error;
    }

    /// <summary>Appends the marker of a transaction that has records here, and lets the shard know.</summary>
    /// <returns>None with the offset behind the marker and the epoch that it was appended in; or why it was not appended.</returns>
    public (ErrorCode Error, long EndOffset, int LeaderEpoch) EndTransaction(
        ProducerIdAndEpoch producer, bool isCommitted, byte[] marker, TransactionAppend transaction)
    {
        var (error, endOffset, epoch) = (ErrorCode.NotLeaderOrFollower, -1L, -1);
        Run(final =>
        {
            if (_state != CoordinatorPartitionState.Active)
                return;
            epoch = LeaderEpoch;
            error = settings.Log.Append(Partition, epoch, marker, out endOffset, transaction);
            if (error != ErrorCode.None)
                return;
            _lastWrittenOffset = endOffset;
            Shard.ApplyEndTransaction(producer, isCommitted);
            _highWatermark = Math.Max(_highWatermark, settings.Log.HighWatermark(Partition, LeaderEpoch));
            OnCommitted(final);
        });
        return (error, endOffset, epoch);
    }

    /// <summary>Topics are gone.</summary>
    public void OnTopicsDeleted() => RunOrQueue(final =>
    {
        _forgetDeletedAtMs = long.MinValue;
        if (_state == CoordinatorPartitionState.Active)
            ForgetDeleted(Now(), final);
    });

    /// <summary>More of the log may be committed.</summary>
    public void OnHighWatermark()
    {
        // Called out of our own append. Whoever appends looks at the watermark next, and answers without the lock.
        if (_lock.IsHeldByCurrentThread)
            return;
        RunOrQueue(final =>
        {
            _highWatermark = Math.Max(_highWatermark, settings.Log.HighWatermark(Partition, LeaderEpoch));
            OnCommitted(final);
        });
    }

    /// <summary>Fires the timers that are due.</summary>
    public void OnTick()
    {
        if (Interlocked.Exchange(ref _isTickPending, 1) == 0)
            RunOrQueue(Tick);
    }

    private void Tick(List<CoordinatorAnswers.Final> final)
    {
        Volatile.Write(ref _isTickPending, 0);
        if (_state != CoordinatorPartitionState.Active)
            return;
        var nowMs = Now();
        var steadyMs = time.SteadyMs();
        _answers.OnTick(steadyMs, final);
        // One at a time: a timer may cancel or move others that are due as well. What it sets waits for the next tick, so that a
        // tick always ends.
        var setBefore = _timers.NextSequence;
        while (_timers.TryTakeDue(steadyMs, setBefore, out var key))
            TryExecute(() => Shard.OnTimer(key, nowMs), nowMs, final);
        ForgetDeleted(nowMs, final);
    }

    // Tried until nothing is left: who reads a new topic from the offsets of an old one passes over records without a word.
    private void ForgetDeleted(long nowMs, List<CoordinatorAnswers.Final> final)
    {
        var steadyMs = time.SteadyMs();
        if (steadyMs < _forgetDeletedAtMs || settings.Topics() is not { } topics)
            return;
        _forgetDeletedAtMs = long.MaxValue;
        var writtenBefore = _lastWrittenOffset;
        var recordCount = 0;
        TryExecute(() =>
        {
            var result = Shard.OnTopicsDeleted(topics.Locate, nowMs);
            recordCount = result.Records.Count;
            return result;
        }, nowMs, final);
        if (recordCount > 0)
            _forgetDeletedAtMs = steadyMs + ForgetDeletedAgainMs;
        _areOffsetsMisplaced = _lastWrittenOffset - writtenBefore < recordCount;
    }

    private static bool UsesOffsets(IRequest request) => request is OffsetFetchRequest or OffsetCommitRequest or TxnOffsetCommitRequest;

    // Read under the lock, so that the shard hears that the clock was set before it sees the first new time.
    private long Now()
    {
        var nowMs = _clock.Read(out var setByMs);
        if (setByMs != 0)
            Shard.OnClockSet(setByMs, nowMs);
        return nowMs;
    }

    private void RunOrQueue(Action<List<CoordinatorAnswers.Final>> action)
    {
        if (settings.Log.QueueWhileSlow(Partition) is { } queue)
            queue.Queue(() => Run(action));
        else
            Run(action);
    }

    private void Run(Action<List<CoordinatorAnswers.Final>> action)
    {
        var final = new List<CoordinatorAnswers.Final>();
        lock (_lock)
        {
            action(final);
            SetAlarm();
        }
        foreach (var answer in final)
            answer.Give();
    }

    // Only for an earlier deadline than it is set for: heartbeats move most of them on long before they come. What is due already
    // waits for the next tick, so that work in passes leaves room for requests.
    private void SetAlarm()
    {
        if (_state != CoordinatorPartitionState.Active || _timers.NextDeadlineMs is not { } nextMs || nextMs >= _alarmAtMs
            || nextMs - time.SteadyMs() is not (> 0 and var delayMs))
            return;
        _alarmAtMs = nextMs;
        _alarm ??= time.CreateTimer(_ => OnAlarm(), null, Timeout.InfiniteTimeSpan, Timeout.InfiniteTimeSpan);
        _alarm.Change(TimeSpan.FromMilliseconds(delayMs), Timeout.InfiniteTimeSpan);
    }

    private void OnAlarm() => RunOrQueue(final =>
    {
        _alarmAtMs = long.MaxValue;
        Tick(final);
    });

    // A shard that throws has a bug. One bad request must not take the groups of all others down with it.
    private bool TryExecute(
        Func<CoordinatorResult> operation, long nowMs, List<CoordinatorAnswers.Final> final,
        in TransactionAppend transaction = default)
    {
        try
        {
            Execute(operation(), nowMs, final, transaction);
            return true;
        }
        catch (Exception error)
        {
            settings.Logger.OperationFailed(error, Partition);
            return false;
        }
    }

    private ErrorCode Execute(
        CoordinatorResult result, long nowMs, List<CoordinatorAnswers.Final> final,
        in TransactionAppend transaction = default)
    {
        var effects = result.Effects;
        var error = ErrorCode.None;
        if (result.Records.Count > 0)
        {
            error = _writer.Append(result, LeaderEpoch, Shard, nowMs, transaction, ref _lastWrittenOffset);
            _highWatermark = Math.Max(_highWatermark, settings.Log.HighWatermark(Partition, LeaderEpoch));
            if (error != ErrorCode.None)
            {
                settings.Logger.AppendFailed(Partition, LeaderEpoch, error);
                effects = result.AppendFailed(CoordinatorErrors.ForAppendError(error));
            }
        }
        else if (_highWatermark < _lastWrittenOffset)
        {
            _highWatermark = Math.Max(_highWatermark, settings.Log.HighWatermark(Partition, LeaderEpoch));
        }

        foreach (var effect in effects)
            Execute(effect, nowMs, final);
        OnCommitted(final);
        return error;
    }

    // What is committed is carried out before anybody hears of it: a transaction whose markers can be written at once
    // is over when its producer is answered.
    private void OnCommitted(List<CoordinatorAnswers.Final> final)
    {
        for (var at = 0; _uncommitted.TryPeek(out var next) && next.Offset <= _highWatermark; at++)
        {
            var effect = _uncommitted.Dequeue().Effect;
            final.Insert(at, new CoordinatorAnswers.Final(null, null, ErrorCode.None,
                () => settings.OnCommitted(Partition.Partition, LeaderEpoch, effect)));
        }
        _answers.OnHighWatermark(_highWatermark, final);
    }

    private void Execute(CoordinatorEffect effect, long nowMs, List<CoordinatorAnswers.Final> final)
    {
        switch (effect)
        {
            case CompleteRequest complete:
                var deadlineMs = time.SteadyMs() + settings.CommitTimeoutMs;
                _answers.Complete(complete, _lastWrittenOffset, _highWatermark, deadlineMs, final);
                break;
            case FailRequest fail:
                _answers.Fail(fail.RequestId, fail.Error, final);
                break;
            case CommittedEffect committed:
                _uncommitted.Enqueue((_lastWrittenOffset, committed));
                break;
            case SetTimer timer:
                // So long from now, whatever becomes of the clock that the shard was told.
                _timers.Set(timer.Key, time.SteadyMs() + timer.DeadlineMs - nowMs);
                break;
            case CancelTimer timer:
                _timers.Cancel(timer.Key);
                break;
            case Remember remember:
                remember.Note();
                break;
        }
    }
}
