using Platform.Cluster.Coordination;

namespace Platform.Cluster.Sharing.State;

/// <summary>The share partitions of one partition of <c>__share_group_state</c>. A request is about one of them: whoever asks for several sends
/// several.</summary>
public sealed class ShareStateShard : ICoordinatorShard
{
    private readonly SortedDictionary<string, (ShareKey Key, StoredShare State)> _shares = new(StringComparer.Ordinal);

    /// <inheritdoc/>
    public void Apply(CoordinatorRecord record)
    {
        switch (record.Key, record.Value)
        {
            case (ShareSnapshotKey key, ShareSnapshotValue value): Put(new(key.GroupId, key.TopicId, key.Partition), StoredShare.From(value)); break;
            case (ShareSnapshotKey key, _): _shares.Remove(new ShareKey(key.GroupId, key.TopicId, key.Partition).ToString()); break;
            case (ShareUpdateKey key, ShareUpdateValue value): Update(new(key.GroupId, key.TopicId, key.Partition), value); break;
        }
    }

    /// <inheritdoc/>
    public CoordinatorResult OnLoaded(long nowMs) => new CoordinatorCall(nowMs).ToResult();

    /// <inheritdoc/>
    public CoordinatorResult Handle(IRequest request, CoordinatorRequestContext context, long nowMs)
    {
        var call = new CoordinatorCall(context, nowMs);
        switch (request)
        {
            case InitializeShareGroupStateRequest initialize: Initialize(initialize, call); break;
            case ReadShareGroupStateRequest read: Read(read, call); break;
            case WriteShareGroupStateRequest write: Write(write, call); break;
            case DeleteShareGroupStateRequest delete: Delete(delete, call); break;
            case ReadShareGroupStateSummaryRequest summary: Summarize(summary, call); break;
            default: throw new NotSupportedException($"the share coordinator does not handle {request.ApiKey} requests");
        }
        return call.ToResult();
    }

    /// <inheritdoc/>
    public CoordinatorResult OnTimer(CoordinatorTimerKey key, long nowMs) => new CoordinatorCall(nowMs).ToResult();

    /// <inheritdoc/>
    public void OnClockSet(long byMs, long nowMs)
    {
    }

    /// <inheritdoc/>
    public CoordinatorResult OnTopicsDeleted(LocateTopic locate, long nowMs) => new CoordinatorCall(nowMs).ToResult();

    /// <summary>Forgets the partitions of topics that are gone.</summary>
    public CoordinatorResult Forget(IReadOnlySet<Uuid> deleted, long nowMs)
    {
        var call = new CoordinatorCall(nowMs) { IsAtomic = false };
        foreach (var (key, _) in _shares.Values.Where(share => deleted.Contains(share.Key.TopicId)))
            Forget(key, call);
        return call.ToResult();
    }

    /// <summary>Writes all states again, so that nothing before them is needed any more; not when there are more than a number of them.</summary>
    public bool TryRewrite(long most, long nowMs, out CoordinatorResult records)
    {
        var call = new CoordinatorCall(nowMs) { IsAtomic = false };
        if (_shares.Count <= most)
            foreach (var (key, state) in _shares.Values)
                call.Append(ShareStateRecords.Snapshot(key, state, nowMs));
        records = call.ToResult();
        return _shares.Count <= most;
    }

    private void Initialize(InitializeShareGroupStateRequest request, CoordinatorCall call)
    {
        var (topic, asked) = (request.Topics[0], request.Topics[0].Partitions[0]);
        var key = new ShareKey(request.GroupId, topic.TopicId, asked.Partition);
        var known = Find(key);
        var error = known?.StateEpoch > asked.StateEpoch ? ErrorCode.FencedStateEpoch : ErrorCode.None;
        // A repeated request must not rewind a partition that the group has consumed since the first one.
        var isRepeated = known?.StateEpoch == asked.StateEpoch && known.StartOffset >= 0;
        if (error == ErrorCode.None && !isRepeated)
            Store(key, new StoredShare { StateEpoch = asked.StateEpoch, StartOffset = asked.StartOffset, Snapshot = known?.Snapshot ?? 0 }, call);
        call.Respond(new InitializeShareGroupStateResponse
        {
            Results = [new() { TopicId = topic.TopicId, Partitions = [new() { Partition = asked.Partition, ErrorCode = error }] }],
        });
    }

    // Who reads the state goes on with it: older leaders may not write any more.
    private void Read(ReadShareGroupStateRequest request, CoordinatorCall call)
    {
        var (topic, asked) = (request.Topics[0], request.Topics[0].Partitions[0]);
        var key = new ShareKey(request.GroupId, topic.TopicId, asked.Partition);
        var state = Find(key) ?? new StoredShare();
        var error = Fence(state, asked.LeaderEpoch);
        if (error == ErrorCode.None && asked.LeaderEpoch > state.LeaderEpoch && Find(key) is not null)
            Store(key, state with { LeaderEpoch = asked.LeaderEpoch }, call);
        call.Respond(new ReadShareGroupStateResponse
        {
            Results = [new()
            {
                TopicId = topic.TopicId,
                Partitions = [error != ErrorCode.None ? new() { Partition = asked.Partition, ErrorCode = error } : new()
                {
                    Partition = asked.Partition,
                    StateEpoch = state.StateEpoch,
                    StartOffset = state.StartOffset,
                    StateBatches = [.. state.Runs.Select(static run => new ReadShareGroupStateResponse.StateBatch
                    {
                        FirstOffset = run.First,
                        LastOffset = run.Last,
                        DeliveryState = (sbyte)run.State,
                        DeliveryCount = run.Deliveries,
                    })],
                }],
            }],
        });
    }

    private void Write(WriteShareGroupStateRequest request, CoordinatorCall call)
    {
        var (topic, told) = (request.Topics[0], request.Topics[0].Partitions[0]);
        var key = new ShareKey(request.GroupId, topic.TopicId, told.Partition);
        var known = Find(key) ?? new StoredShare { StateEpoch = told.StateEpoch };
        var error = known.StateEpoch > told.StateEpoch ? ErrorCode.FencedStateEpoch : Fence(known, told.LeaderEpoch);
        if (error == ErrorCode.None)
        {
            var runs = told.StateBatches.Select(static batch => StoredShare.Run(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount));
            Store(key, known.With(told.StartOffset, told.DeliveryCompleteCount, Math.Max(told.LeaderEpoch, known.LeaderEpoch), runs), call);
        }
        call.Respond(new WriteShareGroupStateResponse
        {
            Results = [new() { TopicId = topic.TopicId, Partitions = [new() { Partition = told.Partition, ErrorCode = error }] }],
        });
    }

    private void Delete(DeleteShareGroupStateRequest request, CoordinatorCall call)
    {
        var (topic, asked) = (request.Topics[0], request.Topics[0].Partitions[0]);
        var key = new ShareKey(request.GroupId, topic.TopicId, asked.Partition);
        if (Find(key) is not null)
            Forget(key, call);
        call.Respond(new DeleteShareGroupStateResponse
        {
            Results = [new() { TopicId = topic.TopicId, Partitions = [new() { Partition = asked.Partition }] }],
        });
    }

    private void Summarize(ReadShareGroupStateSummaryRequest request, CoordinatorCall call)
    {
        var (topic, asked) = (request.Topics[0], request.Topics[0].Partitions[0]);
        var state = Find(new(request.GroupId, topic.TopicId, asked.Partition)) ?? new StoredShare();
        call.Respond(new ReadShareGroupStateSummaryResponse
        {
            Results = [new()
            {
                TopicId = topic.TopicId,
                Partitions = [new()
                {
                    Partition = asked.Partition,
                    StateEpoch = state.StateEpoch,
                    LeaderEpoch = state.LeaderEpoch,
                    StartOffset = state.StartOffset,
                    DeliveryCompleteCount = state.DoneAhead,
                }],
            }],
        });
    }

    private StoredShare? Find(ShareKey key) => _shares.TryGetValue(key.ToString(), out var share) ? share.State : null;

    private void Put(ShareKey key, StoredShare state) => _shares[key.ToString()] = (key, state);

    private void Update(ShareKey key, ShareUpdateValue value)
    {
        if (Find(key) is { } known && known.Snapshot == value.SnapshotEpoch)
            Put(key, known.With(value.StartOffset, value.DeliveryCompleteCount, Math.Max(value.LeaderEpoch, known.LeaderEpoch),
                value.StateBatches.Select(static batch => StoredShare.Run(batch.FirstOffset, batch.LastOffset, batch.DeliveryState, batch.DeliveryCount))));
    }

    private static void Store(ShareKey key, StoredShare state, CoordinatorCall call) => call.Append(ShareStateRecords.Snapshot(
        key, state with { Snapshot = state.Snapshot + 1, CreatedMs = state.CreatedMs == 0 ? call.NowMs : state.CreatedMs }, call.NowMs));

    private static void Forget(ShareKey key, CoordinatorCall call)
    {
        foreach (var record in ShareStateRecords.Without(key))
            call.Append(record);
    }

    private static ErrorCode Fence(StoredShare known, int leaderEpoch) =>
        leaderEpoch >= 0 && leaderEpoch < known.LeaderEpoch ? ErrorCode.FencedLeaderEpoch : ErrorCode.None;
}
