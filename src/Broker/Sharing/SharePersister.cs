using Platform.Broker.Coordination;
using Platform.Broker.Metadata;
using Platform.Cluster.Sharing;
using Platform.Cluster.Sharing.State;

namespace Platform.Broker.Sharing;

/// <summary>What was stored of a share partition.</summary>
/// <param name="StateEpoch">Epoch that writes have to name.</param>
/// <param name="StartOffset">The first record that is not done; -1 when nothing is stored.</param>
/// <param name="Runs">What is known of records from there on.</param>
internal sealed record StoredState(int StateEpoch, long StartOffset, IReadOnlyList<ShareRun> Runs);

/// <summary>Asks the share coordinators, here or at other brokers, and asks again while one of them changes its place.</summary>
internal sealed class SharePersister(
    int brokerId, ShareCoordinator coordinator, PeerBrokers peers, IInternalTopics topics, Func<MetadataImage> image, TimeProvider time)
{
    private const int Attempts = 20;
    private static readonly TimeSpan Pause = TimeSpan.FromMilliseconds(100);

    /// <summary>Reads what is stored, for a leader that goes on with it.</summary>
    public async Task<(ErrorCode Error, StoredState? State)> ReadAsync(ShareKey key, int leaderEpoch)
    {
        key = AsStored(key);
        var response = await SendAsync(key, new ReadShareGroupStateRequest
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, LeaderEpoch = leaderEpoch }] }],
        }, static response => response.Results[0].Partitions[0].ErrorCode);
        var found = response.Results[0].Partitions[0];
        return (found.ErrorCode, found.ErrorCode != ErrorCode.None ? null : new StoredState(found.StateEpoch, found.StartOffset,
            found.StateBatches.ConvertAll(static batch =>
                new ShareRun(batch.FirstOffset, batch.LastOffset, (DeliveryState)batch.DeliveryState, batch.DeliveryCount))));
    }

    /// <summary>Stores the state of a share partition.</summary>
    public async Task<ErrorCode> WriteAsync(ShareKey key, int leaderEpoch, int stateEpoch, long startOffset, int doneAhead, IReadOnlyList<ShareRun> runs)
    {
        key = AsStored(key);
        var response = await SendAsync(key, new WriteShareGroupStateRequest
        {
            GroupId = key.GroupId,
            Topics = [new()
            {
                TopicId = key.TopicId,
                Partitions = [new()
                {
                    Partition = key.Partition,
                    LeaderEpoch = leaderEpoch,
                    StateEpoch = stateEpoch,
                    StartOffset = startOffset,
                    DeliveryCompleteCount = doneAhead,
                    StateBatches = [.. runs.Select(static run => new WriteShareGroupStateRequest.StateBatch
                    {
                        FirstOffset = run.First,
                        LastOffset = run.Last,
                        DeliveryState = (sbyte)run.State,
                        DeliveryCount = run.Deliveries,
                    })],
                }],
            }],
        }, static response => response.Results[0].Partitions[0].ErrorCode);
        return response.Results[0].Partitions[0].ErrorCode;
    }

    /// <summary>Sets a share partition to an offset; whoever leads the partition begins anew there.</summary>
    public async Task<ErrorCode> InitializeAsync(ShareKey key, int stateEpoch, long startOffset)
    {
        key = AsStored(key);
        var response = await SendAsync(key, new InitializeShareGroupStateRequest
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, StateEpoch = stateEpoch, StartOffset = startOffset }] }],
        }, static response => response.Results[0].Partitions[0].ErrorCode);
        return response.Results[0].Partitions[0].ErrorCode;
    }

    /// <summary>Forgets a share partition.</summary>
    public async Task<ErrorCode> DeleteAsync(ShareKey key)
    {
        key = AsStored(key);
        var response = await SendAsync(key, new DeleteShareGroupStateRequest
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition }] }],
        }, static response => response.Results[0].Partitions[0].ErrorCode);
        return response.Results[0].Partitions[0].ErrorCode;
    }

    /// <summary>Tells how far a share partition has come.</summary>
    public async Task<ReadShareGroupStateSummaryResponse.PartitionResult> SummarizeAsync(ShareKey key)
    {
        key = AsStored(key);
        var response = await SendAsync(key, new ReadShareGroupStateSummaryRequest
        {
            GroupId = key.GroupId,
            Topics = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, LeaderEpoch = -1 }] }],
        }, static response => response.Results[0].Partitions[0].ErrorCode);
        return response.Results[0].Partitions[0];
    }

    // The state stays under the topic's first id when the topic is undeleted under another name.
    private ShareKey AsStored(ShareKey key) => image().Topics.Find(key.TopicId) is { } topic ? key with { TopicId = topic.OriginalId } : key;

    private async Task<TResponse> SendAsync<TResponse>(ShareKey key, IRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf)
        where TResponse : class, IResponse, new()
    {
        for (var attempt = 1; ; attempt++)
        {
            var response = await SendOnceAsync(key, request);
            if (attempt == Attempts || !IsOnTheMove(errorOf(response)))
                return response;
            await Task.Delay(Pause, time);
        }
    }

    private static bool IsOnTheMove(ErrorCode error) =>
        error is ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.CoordinatorLoadInProgress;

    private async Task<TResponse> SendOnceAsync<TResponse>(ShareKey key, IRequest<TResponse> request)
        where TResponse : class, IResponse, new()
    {
        if (image().Topics.Find(ShareCoordinator.Topic) is null && await topics.EnsureCreatedAsync(ShareCoordinator.Topic) != ErrorCode.None)
            return ShareStateErrors.Of(request, key, ErrorCode.CoordinatorNotAvailable);
        var leader = image().Topics.Find(new TopicPartition(ShareCoordinator.Topic, coordinator.PartitionFor(key.ToString())))?.Leader ?? -1;
        try
        {
            return leader < 0 ? ShareStateErrors.Of(request, key, ErrorCode.CoordinatorNotAvailable)
                : leader == brokerId ? await coordinator.HandleAsync(key, request)
                : await peers.SendAsync(leader, request);
        }
        catch (KafkaException)
        {
            return ShareStateErrors.Of(request, key, ErrorCode.CoordinatorNotAvailable);
        }
    }
}
