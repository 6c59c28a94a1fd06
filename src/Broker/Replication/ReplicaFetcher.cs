using Platform.Client.Network;
using Platform.Cluster.FetchSessions;
using Platform.Cluster.Replication;

namespace Platform.Broker.Replication;

/// <summary>
/// Copies partitions from one leader over one connection: a fetch for all that are due, which the leader answers when it has something, then the
/// next. A partition with an error waits by itself and does not keep the others.
/// </summary>
internal sealed class ReplicaFetcher : IAsyncDisposable
{
    /// <summary>A loop that has not returned from the disk for this long is replaced.</summary>
    private const int MaxBlockedMs = 500;

    private const long NotOnDisk = long.MaxValue;

    private readonly int _number;
    private readonly ReplicaFetcherOptions _options;
    private readonly LeaderLink _leader;
    private readonly FollowedPartitions _partitions = new();
    private readonly SemaphoreSlim _changed = new(0);
    private readonly CancellationTokenSource _stopping = new();
    private readonly Task _running;

    // Since when the loop has been in code that can use the disk.
    private long _onDiskSinceMs = NotOnDisk;

    // Confined to the loop.
    private readonly FollowerFetchSession _session = new();
    private readonly Dictionary<(Uuid TopicId, int Partition), FollowedPartition> _asked = [];
    private readonly PriorityQueue<FollowedPartition, long> _waiting = new();
    private readonly QueuedFollowerAppends _appends;

    /// <summary>Starts to fetch as soon as there is a partition.</summary>
    public ReplicaFetcher(int leaderId, int number, ReplicaFetcherOptions options)
    {
        (_number, _options) = (number, options);
        _leader = new LeaderLink(leaderId, options);
        _appends = new QueuedFollowerAppends(_leader, options, OnAppended);
        options.Logger.FetcherStarted(leaderId, number);
        _running = RunAsync();
    }

    /// <summary>True when there is nothing to fetch.</summary>
    public bool IsIdle => _partitions.IsEmpty;

    /// <summary>The largest lag of a partition, in records.</summary>
    public long MaxLag => _partitions.MaxLag;

    /// <summary>True if the loop is stuck on a disk that was not known to be slow.</summary>
    public bool IsBlocked => Volatile.Read(ref _onDiskSinceMs) < _options.NowMs - MaxBlockedMs;

    /// <summary>Takes a partition on, or notes its leader's new epoch.</summary>
    public void Add(Partition partition, int leaderEpoch)
    {
        if (_partitions.Add(new FollowedPartition(partition, new FollowerReplica(_leader.BrokerId, leaderEpoch))))
            Wake();
    }

    /// <summary>Gives a partition up.</summary>
    public void Remove(TopicIdPartition partition) => _partitions.Remove(partition);

    /// <summary>Ends the loop and closes the connection.</summary>
    public async ValueTask DisposeAsync()
    {
        // The caller may hold a lock that those who are told here want.
        await Task.Yield();
        _stopping.Cancel();
        _changed.Release();
        await Background.WhenEnded(_running);
        await _appends.Completion;
        _leader.Dispose();
    }

    private void Wake()
    {
        if (_changed.CurrentCount == 0)
            _changed.Release();
    }

    private void OnAppended(FollowedPartition followed)
    {
        _partitions.Touch(followed);
        Wake();
    }

    private async Task RunAsync()
    {
        await Task.Yield();
        while (!_stopping.IsCancellationRequested)
        {
            Volatile.Write(ref _onDiskSinceMs, _options.NowMs);
            LookAtChanged();
            Volatile.Write(ref _onDiskSinceMs, NotOnDisk);
            if (_session.Count == 0)
            {
                await WaitUntilAsync(_waiting.TryPeek(out _, out var dueMs) ? dueMs : long.MaxValue);
                continue;
            }
            // The loop itself awaits the response: each async method in between would be allocated and resumed for every fetch.
            try
            {
                var connection = await _leader.ConnectAsync(_stopping.Token);
                var (response, frame) = await connection.SendExclusiveAsync(NextRequest());
                using var pooled = new PooledResponse<FetchResponse>(response, frame);
                await TakeAsync(response);
            }
            catch (Exception error)
            {
                await BackOffAsync(error);
            }
        }
    }

    private void LookAtChanged()
    {
        var nowMs = _options.NowMs;
        while (_waiting.TryPeek(out var followed, out var dueMs) && dueMs <= nowMs)
        {
            _waiting.Dequeue();
            LookAt(followed, nowMs);
        }
        foreach (var followed in _partitions.TakeChanged())
            LookAt(followed, nowMs);
    }

    private void LookAt(FollowedPartition followed, long nowMs)
    {
        var dueMs = followed.DueMs(nowMs);
        if (!followed.IsGivenUp && dueMs <= nowMs && !followed.Partition.TryFlushBeforeFetch())
            dueMs = nowMs + Math.Max(1, _options.BackoffMs);
        if (!followed.IsGivenUp && dueMs <= nowMs)
        {
            _session.Ask(followed.Target(_options.PartitionMaxBytes));
            _asked[followed.Key] = followed;
            return;
        }
        if (_asked.GetValueOrDefault(followed.Key) == followed)
        {
            _asked.Remove(followed.Key);
            _session.Forget(followed.Id.TopicId, followed.Id.Partition);
        }
        if (!followed.IsGivenUp && dueMs < long.MaxValue)
            _waiting.Enqueue(followed, dueMs);
    }

    // Until then, or until a partition comes.
    private async Task WaitUntilAsync(long retryAtMs)
    {
        var wait = retryAtMs == long.MaxValue
            ? Timeout.InfiniteTimeSpan : TimeSpan.FromMilliseconds(Math.Max(1, retryAtMs - _options.NowMs));
        using var timer = _options.Time.CreateTimer(_ => _changed.Release(), null, wait, Timeout.InfiniteTimeSpan);
        await _changed.WaitAsync();
    }

    // Whatever happens, the loop goes on after a pause: an end would stop replication without anybody noticing.
    private Task BackOffAsync(Exception error)
    {
        if (_stopping.IsCancellationRequested && error is (OperationCanceledException or KafkaException))
            return Task.CompletedTask;
        if (error is KafkaException)
            _options.Logger.LeaderUnreachable(_leader.BrokerId, _options.BackoffMs, error.Message);
        else
            _options.Logger.FetcherFailed(error, _leader.BrokerId, _number, _options.BackoffMs);
        _session.Reset();
        return WaitUntilAsync(_options.NowMs + _options.BackoffMs);
    }

    private async ValueTask TakeAsync(FetchResponse response)
    {
        if (!_session.OnResponse(response))
        {
            if (!IsAboutSessions(response.ErrorCode))
                throw new KafkaException(response.ErrorCode);
            return;
        }
        foreach (var topic in response.Responses)
        {
            foreach (var data in topic.Partitions)
            {
                // Another fetcher may have continued a partition that this one has given up.
                if (!_asked.TryGetValue((topic.TopicId, data.PartitionIndex), out var followed) || followed.IsGivenUp)
                    continue;
                // An error can lead to long waits for the leader or for remote storage.
                Volatile.Write(ref _onDiskSinceMs, data.ErrorCode == ErrorCode.None ? _options.NowMs : NotOnDisk);
                if (!_appends.TryStart(followed, data))
                    await new FetchedAnswer(followed, data, _leader, _options).TakeAsync(_stopping.Token);
                _partitions.Touch(followed);
            }
        }
        Volatile.Write(ref _onDiskSinceMs, NotOnDisk);
        await _appends.WaitBrieflyAsync();
    }

    private FetchRequest NextRequest()
    {
        var request = new FetchRequest
        {
            ReplicaState = new() { ReplicaId = _options.BrokerId, ReplicaEpoch = _options.BrokerEpoch() },
            MaxWaitMs = _appends.MaxWaitMs,
            MinBytes = _options.MinBytes,
            MaxBytes = _options.ResponseMaxBytes,
        };
        _session.Fill(request);
        return request;
    }

    private static bool IsAboutSessions(ErrorCode code) => code is ErrorCode.FetchSessionIdNotFound
        or ErrorCode.InvalidFetchSessionEpoch or ErrorCode.FetchSessionTopicIdError;
}
