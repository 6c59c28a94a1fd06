using Platform.Client.Consuming;
using Platform.Client.Consuming.Membership;
using Platform.Client.Metadata;
using Platform.Client.Network;

namespace Platform.Client.Sharing;

/// <summary>
/// Reads topics as a queue, together with the other members of a share group (KIP-932): each record goes to one of them at a time, and more members
/// than partitions make sense. What is not spoken of counts as done with the next poll. For one caller at a time.
/// </summary>
public sealed class KafkaShareConsumer : IAsyncDisposable
{
    private readonly ConsumerOptions _options;
    private readonly KafkaCluster _cluster;
    private readonly Wakeup _wakeup;
    private readonly MetadataRefresher _metadata;
    private readonly GroupMembership _membership;
    private readonly Dictionary<int, ShareLeader> _leaders = [];
    private readonly Dictionary<(TopicPartition Partition, long Offset), (ShareLeader Leader, Uuid TopicId)> _open = [];
    private bool _isClosed;

    /// <summary>Prepares a consumer with connections of its own; nothing is connected before the first poll.</summary>
    /// <exception cref="ArgumentException">There is no <c>group.id</c>.</exception>
    public KafkaShareConsumer(ConsumerOptions options)
    {
        if (string.IsNullOrEmpty(options.GroupId))
            throw new ArgumentException("a share consumer needs a group.id");
        _options = options;
        _cluster = new KafkaCluster(options);
        _wakeup = new Wakeup(options.TimeProvider);
        _metadata = new MetadataRefresher(_cluster, _wakeup.Set);
        _membership = new GroupMembership(options, new ShareProtocol(options, _cluster).SendAsync, _wakeup.Set);
    }

    /// <summary>Its id in the group.</summary>
    public string MemberId => _membership.MemberId;

    /// <summary>Why a partition could not be read, or what was said of its records did not count, or null. Reading goes on, and such records are
    /// delivered again.</summary>
    public KafkaException? LastFailure { get; private set; }

    /// <summary>Shares these topics with the other members of <c>group.id</c>. Replaces an earlier subscription.</summary>
    public void Subscribe(IReadOnlyCollection<string> topics)
    {
        _cluster.MetadataCache.Watch(topics);
        _membership.Subscribe(topics);
    }

    /// <summary>Says what became of a record of the last poll.</summary>
    /// <exception cref="InvalidOperationException">It is not this consumer's any more.</exception>
    public void Acknowledge(in SharedRecord record, AcknowledgeType type)
    {
        var key = (record.Record.TopicPartition, record.Record.Offset);
        if (!_open.Remove(key, out var from))
            throw new InvalidOperationException($"{key.TopicPartition} offset {key.Offset} was already acknowledged, or was not delivered to this consumer");
        from.Leader.Tell((from.TopicId, key.TopicPartition.Partition), key.Offset, (sbyte)type);
    }

    /// <summary>Waits until there are records, at most for <paramref name="timeout"/>. Must be called at least every
    /// <c>max.poll.interval.ms</c>.</summary>
    /// <exception cref="KafkaException">The group refuses this member for good.</exception>
    public async ValueTask<IReadOnlyList<SharedRecord>> PollAsync(TimeSpan timeout, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        ObjectDisposedException.ThrowIf(_isClosed, this);
        await using var wakeOnCancel = cancellation.UnsafeRegister(static wakeup => ((Wakeup)wakeup!).Set(), _wakeup);
        AcceptRest();
        for (var deadline = _options.NowMs + (long)timeout.TotalMilliseconds; ;)
        {
            cancellation.ThrowIfCancellationRequested();
            if (_membership.OnPoll())
                _leaders.Clear();
            if (Take() is { Count: > 0 } records)
                return records;
            Fetch();
            var leftMs = deadline - _options.NowMs;
            if (leftMs <= 0)
                return [];
            await _wakeup.WaitAsync(Math.Min(
                leftMs, _leaders.Values.Any(static leader => leader.IsPaused) ? _options.RetryBackoffMs : _options.RetryBackoffMaxMs));
        }
    }

    /// <summary>Says now what became of the records of the last poll; those not spoken of are done.</summary>
    /// <exception cref="KafkaException">It did not count for some, which are delivered again.</exception>
    public async Task CommitAsync()
    {
        CallerContext.Leave();
        AcceptRest();
        foreach (var leader in _leaders.Values)
        {
            if (leader.Fetch is not null)
                await Background.WhenEnded(leader.Fetch);
            KafkaException.ThrowIfError(await leader.AcknowledgeAsync(isLast: false), $"acknowledging records for {_options.GroupId}");
        }
    }

    /// <summary>Leaves the group. Records that nothing was said of go to others at once.</summary>
    public async ValueTask DisposeAsync()
    {
        CallerContext.Leave();
        if (_isClosed)
            return;
        _isClosed = true;
        foreach (var leader in _leaders.Values)
            await TryAsync(async () =>
            {
                if (leader.Fetch is not null)
                    await Background.WhenEnded(leader.Fetch);
                await leader.AcknowledgeAsync(isLast: true);
            });
        await TryAsync(() => _membership.LeaveAsync(GroupMembershipOperation.Default, CancellationToken.None));
        await _membership.DisposeAsync();
        await _cluster.DisposeAsync();
        _wakeup.Dispose();
    }

    // The brokers find out by themselves when the locks and the session end.
    private async Task TryAsync(Func<Task> goodbye)
    {
        try
        {
            await goodbye();
        }
        catch (KafkaException unheard)
        {
            LastFailure = unheard;
        }
    }

    private void AcceptRest()
    {
        foreach (var ((partition, offset), (leader, topicId)) in _open)
            leader.Tell((topicId, partition.Partition), offset, (sbyte)AcknowledgeType.Accept);
        _open.Clear();
    }

    // From each leader of partitions that are this member's, unless it is being asked already.
    private void Fetch()
    {
        var byLeader = new Dictionary<int, HashSet<(Uuid TopicId, int Partition)>>();
        foreach (var (topicId, partition) in _membership.Assigned ?? [])
        {
            var leader = _cluster.Metadata.TopicName(topicId) is { } name
                ? _cluster.Metadata.LeaderOf(new TopicPartition(name, partition))?.Id : null;
            if (leader is not { } id)
                _metadata.Request(_options.NowMs);
            else if (!byLeader.TryAdd(id, [(topicId, partition)]))
                byLeader[id].Add((topicId, partition));
        }
        // Also where nothing is this member's any more, what was read there is to be told.
        foreach (var (id, leader) in _leaders)
            if (leader.HasVerdicts)
                byLeader.TryAdd(id, []);
        foreach (var (id, wanted) in byLeader)
        {
            if (!_leaders.TryGetValue(id, out var leader))
                _leaders[id] = leader = new ShareLeader(id, MemberId, _cluster, _options);
            if (leader.Fetch is not null || leader.IsPaused)
                continue;
            leader.Fetch = leader.FetchAsync(wanted, _options.MaxPollRecords, _options.FetchMaxWaitMs);
            _ = _wakeup.SetAfterAsync(leader.Fetch);
        }
    }

    private List<SharedRecord> Take()
    {
        var records = new List<SharedRecord>();
        foreach (var leader in _leaders.Values)
        {
            if (records.Count > 0 || leader.Fetch is not { IsCompleted: true } done)
                continue;
            leader.Fetch = null;
            if (done.IsCompletedSuccessfully)
                Take(leader, done.Result, records);
            else
                Fail(leader, ErrorCode.NetworkException, done.Exception?.InnerException?.Message);
        }
        return records;
    }

    private void Take(ShareLeader leader, ShareFetchResponse response, List<SharedRecord> records)
    {
        if (response.ErrorCode != ErrorCode.None)
            Fail(leader, response.ErrorCode, response.ErrorMessage);
        foreach (var topic in response.Responses)
            foreach (var partition in topic.Partitions)
            {
                if (partition.ErrorCode != ErrorCode.None)
                    Fail(leader, partition.ErrorCode, partition.ErrorMessage);
                if (partition.AcknowledgeErrorCode != ErrorCode.None)
                    Fail(leader, partition.AcknowledgeErrorCode, partition.AcknowledgeErrorMessage);
                if (partition.AcquiredRecords.Count > 0 && _cluster.Metadata.TopicName(topic.TopicId) is { } name)
                    Take(leader, topic.TopicId, new TopicPartition(name, partition.PartitionIndex), partition, records);
            }
    }

    private void Take(
        ShareLeader leader, Uuid topicId, TopicPartition from, ShareFetchResponse.PartitionData partition, List<SharedRecord> records)
    {
        var found = AcquiredRecords.Read(from, partition).ToDictionary(static record => record.Record.Offset);
        foreach (var range in partition.AcquiredRecords)
            for (var offset = range.FirstOffset; offset <= range.LastOffset; offset++)
            {
                if (!found.TryGetValue(offset, out var record))
                {
                    leader.Tell((topicId, from.Partition), offset, Verdicts.Gap);
                    continue;
                }
                records.Add(record);
                _open[(from, offset)] = (leader, topicId);
            }
    }

    // The partition has moved, or the session has ended: the next fetch goes to whoever leads then.
    private void Fail(ShareLeader leader, ErrorCode error, string? message)
    {
        leader.Pause();
        LastFailure = KafkaException.For(error, $"share group {_options.GroupId}: {message}");
        _metadata.Request(_options.NowMs);
    }
}
