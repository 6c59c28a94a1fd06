using Platform.Broker.Coordination;
using Platform.Broker.Replication;
using Platform.Cluster.Sharing;
using Platform.Cluster.Sharing.State;
using Platform.Protocol.Records;

namespace Platform.Broker.Sharing;

/// <summary>What a member got of a partition.</summary>
/// <param name="Error">None, or why nothing could be read.</param>
/// <param name="Records">Whole batches.</param>
/// <param name="Acquired">The records in them that are the member's for now.</param>
internal sealed record AcquiredRecords(ErrorCode Error, ReadOnlyMemory<byte> Records, IReadOnlyList<ShareRun> Acquired)
{
    /// <summary>No records and no error.</summary>
    public static readonly AcquiredRecords None = new(ErrorCode.None, default, []);

    /// <summary>No records yet, because they are in remote storage.</summary>
    public static readonly AcquiredRecords Remote = None with { IsRemote = true };

    public bool IsRemote { get; private init; }
}

/// <summary>The part of a ShareFetch that is left for one partition.</summary>
/// <param name="Member">Id of the member.</param>
/// <param name="MaxBytes">Bytes left in the response.</param>
/// <param name="MaxRecords">Records left in the response.</param>
/// <param name="IsStrict">False when the last batch may exceed <paramref name="MaxRecords"/>.</param>
/// <param name="Settings">The group's configs.</param>
internal readonly record struct ShareDemand(string Member, int MaxBytes, int MaxRecords, bool IsStrict, ShareSettings Settings)
{
    /// <summary>True when the response has records of another partition. Throttled records are delivered without others.</summary>
    public bool HasOtherRecords { get; init; }

    /// <summary>False when the response must not wait for remote storage.</summary>
    public bool MayReadRemote { get; init; }
}

/// <summary>
/// A partition that is led here, as one share group sees it. What members say of records is stored before they are answered; what several say
/// while a write is under way is stored with the next one. Thread-safe.
/// </summary>
internal sealed class LedSharePartition(
    ShareKey key, Partition partition, int leaderEpoch, SharePersister persister, ShareLogReader logs,
    DeadLetterQueue deadLetters, Func<ShareSettings> settingsNow, TimeProvider time)
{
    private const int LeastReadBytes = 64 * 1024;

    private readonly Lock _lock = new();
    private SharePartition _state = new(0);
    private int _stateEpoch;
    private int _recordBytes = 1_024;
    private volatile bool _isWriting;
    private volatile bool _hasDeadLetters;
    private TaskCompletionSource<ErrorCode>? _waiting;
    private TaskCompletionSource _changed = Client.Background.NewCompletion(time);

    public ShareKey Key => key;

    /// <summary>The partition itself.</summary>
    public Partition Partition => partition;

    /// <summary>False once another broker leads, or an operator has set other offsets: the state is to be read again.</summary>
    public bool IsCurrent => !_isFenced && partition.HasLedSince(leaderEpoch);

    /// <summary>True while records are acquired, or the state or dead letters are being written. Reloading the state would then lose changes.</summary>
    public bool IsBusy
    {
        get
        {
            // The caller holds the lock of the sessions, so it must not wait for this one.
            if (!_lock.TryEnter())
                return true;
            try
            {
                return _hasDeadLetters || _isWriting || _state.NextExpiryMs is not null;
            }
            finally
            {
                _lock.Exit();
            }
        }
    }

    private volatile bool _isFenced;

    /// <summary>Ends when records may be had that could not be had before, other than new ones.</summary>
    public Task Changed => Volatile.Read(ref _changed).Task;

    /// <summary>Goes on where the leader before was, or begins where the group wants to.</summary>
    public async Task<ErrorCode> LoadAsync(Func<Task<bool>> tryCatchUpMetadata)
    {
        var (error, stored) = await persister.ReadAsync(key, leaderEpoch);
        if (error != ErrorCode.None)
            return ShareStateErrors.ForMember(error);
        var start = stored!.StartOffset;
        if (start < 0)
            (error, start) = await FindStartOffsetAsync(tryCatchUpMetadata);
        if (error != ErrorCode.None)
            return error;
        lock (_lock)
        {
            (_state, _stateEpoch) = (new SharePartition(start, stored.Runs), stored.StateEpoch);
            _state.OnLogStart(partition.Log.LogStartOffset);
        }
        WriteDeadLetters();
        // The next leader must not begin somewhere else.
        return stored.StartOffset >= 0 ? ErrorCode.None : await StoreAsync();
    }

    // The start offset is final, so it must not come from an outdated config.
    private async Task<(ErrorCode Error, long Offset)> FindStartOffsetAsync(Func<Task<bool>> tryCatchUpMetadata)
    {
        // Before the wait, so that "latest" does not skip the records that arrive during it.
        var assumed = settingsNow().OffsetReset;
        var start = await logs.ResetOffsetAsync(partition, assumed, NowMs);
        if (!await tryCatchUpMetadata() || !IsCurrent)
            return (ErrorCode.NotLeaderOrFollower, -1);
        var confirmed = settingsNow().OffsetReset;
        return confirmed == assumed ? start : await logs.ResetOffsetAsync(partition, confirmed, NowMs);
    }

    /// <summary>Where there may be something for members; null while there is nothing.</summary>
    public long? NextOffset(ShareLimits limits)
    {
        lock (_lock)
            return _state.NextOffset(limits);
    }

    /// <summary>Reads records and gives them to a member.</summary>
    public async ValueTask<AcquiredRecords> AcquireAsync(ShareDemand demand)
    {
        while (true)
        {
            if ((AcquireLocal(demand, out var read) ?? await AcquireFromSlowDiskAsync(demand, read)) is not { } local)
                continue;
            if (!local.IsRemote || !demand.MayReadRemote)
                return local;
            // Other members acquire and acknowledge while remote storage is read, so the lock is not held.
            var found = await logs.ReadRemoteAsync(read);
            lock (_lock)
            {
                if (TryAcquire(demand, read.Offset, found) is { } acquired)
                    return acquired;
            }
        }
    }

    // As with remote storage, the lock is not held during the read.
    private async ValueTask<AcquiredRecords?> AcquireFromSlowDiskAsync(ShareDemand demand, ShareRead read)
    {
        await partition.Io.ToReadThread();
        var found = ShareLogReader.ReadLocal(read);
        lock (_lock)
            return TryAcquire(demand, read.Offset, found);
    }

    // Returns null if the read would wait for a slow disk.
    private AcquiredRecords? AcquireLocal(in ShareDemand demand, out ShareRead read)
    {
        var limits = demand.Settings.Limits;
        read = default;
        lock (_lock)
        {
            while (_state.NextOffset(limits) is { } offset && !(demand.HasOtherRecords && _state.IsNextThrottled(limits)))
            {
                read = new ShareRead(partition, leaderEpoch, offset, BytesFor(demand), demand.Settings.Isolation);
                if (read.WouldBlock)
                    return null;
                if (TryAcquire(demand, offset, ShareLogReader.ReadLocal(read)) is { } acquired)
                    return acquired;
            }
            return AcquiredRecords.None;
        }
    }

    // Called with the lock held. Returns null when the read held nothing to deliver and the next read starts elsewhere.
    private AcquiredRecords? TryAcquire(in ShareDemand demand, long offset, SharedRecords found)
    {
        if (found.IsRemote)
            return AcquiredRecords.Remote;
        if (found.Error == ErrorCode.OffsetOutOfRange && found.LogStartOffset > offset)
        {
            _state.OnLogStart(found.LogStartOffset);
            _ = StoreAsync();
            return null;
        }
        // An operator can set the start offset beyond the log end offset. The group then waits for the log to reach it, as in Kafka.
        if (found.Error == ErrorCode.OffsetOutOfRange)
            return AcquiredRecords.None;
        if (found.Error != ErrorCode.None || found.Batches.Count == 0)
            return new(found.Error, default, []);

        var limits = demand.Settings.Limits;
        _recordBytes = (int)Math.Max(1, found.Bytes.Length / (found.Batches[^1].Last - found.Batches[0].First + 1));
        var acquired = _state.Acquire(demand.Member, found.Batches, demand.MaxRecords, demand.IsStrict, limits, NowMs, offset);
        if (acquired.Count > 0)
            return new(ErrorCode.None, Holding(found.Bytes, acquired[0].First, acquired[^1].Last), acquired);
        if (_state.NextOffset(limits) == offset)
            return AcquiredRecords.None;
        // No acknowledgement follows for markers and aborted records. Unless this is stored, they count as lag.
        _ = StoreAsync();
        return null;
    }

    // Members want so many records, and not as many bytes as they could take: what is read beyond that is read again for the next.
    private int BytesFor(in ShareDemand demand) =>
        (int)Math.Min(demand.MaxBytes, Math.Max(LeastReadBytes, demand.MaxRecords * (long)_recordBytes));

    private long NowMs => time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Notes what a member says of its records, and stores it.</summary>
    public async Task<ErrorCode> AcknowledgeAsync(string member, IReadOnlyList<Acknowledgement> acknowledgements, ShareLimits limits, long nowMs)
    {
        lock (_lock)
        {
            if (_state.Acknowledge(member, acknowledgements, limits, nowMs) is var error && error != ErrorCode.None)
                return error;
        }
        Tell();
        WriteDeadLetters();
        return acknowledgements.All(static one => one.Verdicts.All(static verdict => verdict == (sbyte)Verdict.Renew)) ? ErrorCode.None : await StoreAsync();
    }

    /// <summary>Releases the records of a member whose share session has ended, and stores their delivery counts.</summary>
    public async Task ReleaseAsync(string member)
    {
        Task stored;
        lock (_lock)
        {
            if (!IsCurrent || !_state.Release(member, settingsNow().Limits))
                return;
            // Started under the lock, so that the state is never idle, and evicted, before the delivery counts are stored.
            stored = StoreAsync();
        }
        Tell();
        WriteDeadLetters();
        await stored;
    }

    /// <summary>Undoes an acquisition whose records will not be sent.</summary>
    public void CancelDelivery(string member, IReadOnlyList<ShareRun> acquired)
    {
        lock (_lock)
            _state.CancelDelivery(member, acquired);
        Tell();
    }

    /// <summary>Takes back what members had for too long.</summary>
    public void Expire(ShareLimits limits, long nowMs)
    {
        lock (_lock)
        {
            if (!(_state.NextExpiryMs <= nowMs) || !_state.Expire(limits, nowMs))
                return;
            _ = StoreAsync();
        }
        Tell();
        WriteDeadLetters();
    }

    private void WriteDeadLetters()
    {
        lock (_lock)
        {
            if (_hasDeadLetters || _state.DeadLetters.Count == 0)
                return;
            _hasDeadLetters = true;
        }
        _ = WriteDeadLettersAsync();
    }

    // They count as done only when they are in the queue: a leader that comes after this one goes on with what is left.
    private async Task WriteDeadLettersAsync()
    {
        try
        {
            while (IsCurrent && NextDeadLetters() is { } letters)
            {
                foreach (var run in letters)
                    if (!await deadLetters.WriteAsync(key, partition, run, settingsNow))
                        return;
                lock (_lock)
                    _state.Archive(letters);
                Tell();
                await StoreAsync();
            }
        }
        catch (OperationCanceledException)
        {
            // The broker stops, and what is left is stored.
        }
    }

    private IReadOnlyList<ShareRun>? NextDeadLetters()
    {
        lock (_lock)
        {
            var letters = _state.DeadLetters;
            _hasDeadLetters = letters.Count > 0;
            return _hasDeadLetters ? letters : null;
        }
    }

    private void Tell() => Interlocked.Exchange(ref _changed, Client.Background.NewCompletion(time)).TrySetResult();

    private Task<ErrorCode> StoreAsync()
    {
        lock (_lock)
        {
            _waiting ??= Client.Background.NewCompletion<ErrorCode>(time);
            var stored = _waiting.Task;
            if (!_isWriting)
            {
                _isWriting = true;
                _ = WriteAllAsync();
            }
            return stored;
        }
    }

    private async Task WriteAllAsync()
    {
        for (var hasMore = true; hasMore;)
        {
            TaskCompletionSource<ErrorCode> waiting;
            (long Start, int DoneAhead, List<ShareRun> Runs) state;
            lock (_lock)
            {
                (waiting, _waiting) = (_waiting!, null);
                state = (_state.StartOffset, _state.DoneAhead, [.. _state.ToStore()]);
            }
            var error = await persister.WriteAsync(key, leaderEpoch, _stateEpoch, state.Start, state.DoneAhead, state.Runs);
            _isFenced |= error is ErrorCode.FencedStateEpoch or ErrorCode.FencedLeaderEpoch;
            // Updated before the waiters continue: the last session evicts this state only when it is not busy.
            lock (_lock)
                _isWriting = hasMore = _waiting is not null;
            waiting.TrySetResult(ShareStateErrors.ForMember(error));
        }
    }

    // The batches that hold something of a range.
    private static ReadOnlyMemory<byte> Holding(ReadOnlyMemory<byte> bytes, long first, long last)
    {
        var (begin, end) = (0, 0);
        foreach (var batch in RecordBatches.In(bytes))
        {
            if (batch.Header.BaseOffset > last)
                break;
            end += batch.Header.SizeInBytes;
            if (batch.Header.LastOffset < first)
                begin = end;
        }
        return bytes[begin..end];
    }
}
