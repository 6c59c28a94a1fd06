using Platform.Cluster.Transactions;

namespace Platform.Broker.Coordination;

/// <summary>
/// Carries the decisions of the transaction coordinator to the leaders of partitions, here or elsewhere, and keeps
/// trying for as long as this broker coordinates: a decision that is in the log is final.
/// </summary>
/// <param name="brokerId">This broker.</param>
/// <param name="local">Writes to partitions that are led here.</param>
/// <param name="peers">The way to other brokers.</param>
/// <param name="deletedTopics">Stores the result for partitions of deleted topics.</param>
/// <param name="image">The newest metadata.</param>
/// <param name="time">The clock.</param>
/// <param name="logger">Where problems are told.</param>
internal sealed class MarkerSender(
    int brokerId, MarkerWriter local, PeerBrokers peers, DeletedTopicMarkers deletedTopics, Func<MetadataImage> image, TimeProvider time, ILogger logger)
    : IDisposable
{
    private static readonly TimeSpan RetryBackoff = TimeSpan.FromMilliseconds(100);
    private readonly CancellationTokenSource _stopped = new();

    /// <summary>Begins to write. Markers of partitions without followers that are led here are written when this returns, except on
    /// a slow disk, and just after an election, when the metadata is still older than that.</summary>
    /// <param name="coordinator">Is told when all are written.</param>
    /// <param name="partition">Partition of the transaction topic that the decision is in.</param>
    /// <param name="coordinatorEpoch">The epoch in which it is led here.</param>
    /// <param name="markers">What to write.</param>
    public async void Send(
        TransactionCoordinator coordinator, int partition, int coordinatorEpoch, WriteTransactionMarkers markers)
    {
        try
        {
            var decision = new Decision(coordinator, partition, coordinatorEpoch, markers);
            if (!await DeliverAsync(decision, [.. markers.Partitions]))
                return;
            // A new coordinator needs no completion record: it finds the decision in its log.
            while (await coordinator.OnMarkersWrittenAsync(partition, coordinatorEpoch, markers)
                is not (ErrorCode.None or ErrorCode.NotCoordinator))
            {
                if (!await BackOffAsync(decision))
                    return;
            }
        }
        catch (OperationCanceledException)
        {
            // The node stops; the next start finds the decision in the log.
        }
        catch (Exception error)
        {
            logger.MarkersFailed(error, markers.TransactionalId);
        }
    }

    /// <inheritdoc/>
    public void Dispose() => _stopped.Cancel();

    // Retries until the partitions have their markers. Returns false if this broker no longer coordinates.
    private async Task<bool> DeliverAsync(Decision decision, List<TopicPartition> left, TopicsImage? topics = null)
    {
        while (left.Count > 0)
        {
            topics ??= await PrepareAsync(decision);
            if (topics is not null)
            {
                // Partitions of topics that are gone need no marker.
                var byLeader = left.Where(partition => topics.Find(partition) is not null).GroupBy(LeaderOf).ToList();
                if (byLeader is not [var only])
                    return await DeliverToEachAsync(decision, byLeader, topics);
                var request = Request(topics, only, decision.CoordinatorEpoch, decision.Markers);
                var response = only.Key < 0 ? null : await SendAsync(only.Key, request);
                left = [.. Failed(response, only, decision.Markers.TransactionalId)];
            }
            if (left.Count > 0 && !await BackOffAsync(decision))
                return false;
            topics = null;
        }
        return true;
    }

    // Each leader has its own requests and retries. This broker is last, because its append can block the thread.
    private async Task<bool> DeliverToEachAsync(
        Decision decision, List<IGrouping<int, TopicPartition>> byLeader, TopicsImage topics)
    {
        var deliveries = byLeader.OrderBy(leader => leader.Key == brokerId)
            .Select(leader => DeliverAsync(decision, [.. leader], topics));
        return Array.TrueForAll(await Task.WhenAll(deliveries), static isDelivered => isDelivered);
    }

    // Stores the result for deleted topics, and returns the live topics of the same image. Null if the caller must retry.
    private async ValueTask<TopicsImage?> PrepareAsync(Decision decision)
    {
        // Metadata from before the election may lack topics that the last coordinator added.
        if (!IsElectionKnown(decision.Partition, decision.CoordinatorEpoch))
            return null;
        var metadata = image();
        var isStored = await deletedTopics.TryStoreAsync(metadata.DeletedTopics, decision.Markers, _stopped.Token);
        return isStored ? metadata.Topics : null;
    }

    private async Task<bool> BackOffAsync(Decision decision)
    {
        await Task.Delay(RetryBackoff, time, _stopped.Token);
        return decision.Coordinator.IsLed(decision.Partition, decision.CoordinatorEpoch);
    }

    private async ValueTask<WriteTxnMarkersResponse?> SendAsync(int leader, WriteTxnMarkersRequest request)
    {
        if (leader == brokerId)
            return await local.WriteAsync(request);
        try
        {
            return await peers.SendAsync(leader, request);
        }
        catch (KafkaException error)
        {
            logger.MarkersDelayed(leader, error.Message);
            return null;
        }
    }

    private IEnumerable<TopicPartition> Failed(
        WriteTxnMarkersResponse? response, IEnumerable<TopicPartition> sent, string transactionalId)
    {
        if (response is null)
            return sent;
        var failed = new List<TopicPartition>();
        foreach (var topic in response.Markers[0].Topics)
        {
            foreach (var result in topic.Partitions)
            {
                if (result.ErrorCode == ErrorCode.None)
                    continue;
                // A newer epoch in the partition means that this transaction is not open there any more.
                if (result.ErrorCode is ErrorCode.InvalidProducerEpoch or ErrorCode.TransactionCoordinatorFenced)
                    logger.MarkerRefused(transactionalId, topic.Name, result.PartitionIndex, result.ErrorCode);
                else
                    failed.Add(new TopicPartition(topic.Name, result.PartitionIndex));
            }
        }
        return failed;
    }

    private bool IsElectionKnown(int partition, int coordinatorEpoch) =>
        image().Topics.Find(new TopicPartition(TransactionCoordinator.Topic, partition))?.LeaderEpoch >= coordinatorEpoch;

    private int LeaderOf(TopicPartition partition) => image().Topics.Find(partition)?.Leader ?? -1;

    private static WriteTxnMarkersRequest Request(
        TopicsImage known, IEnumerable<TopicPartition> partitions, int coordinatorEpoch, WriteTransactionMarkers markers) => new()
        {
            Markers =
            [
                new()
                {
                    ProducerId = markers.ProducerId,
                    ProducerEpoch = markers.ProducerEpoch,
                    TransactionResult = markers.Commit,
                    CoordinatorEpoch = coordinatorEpoch,
                    TransactionVersion = (sbyte)markers.Version,
                    Topics = ByTopic(known, partitions),
                },
            ],
        };

    private static List<WriteTxnMarkersRequest.WritableTxnMarkerTopic> ByTopic(TopicsImage known, IEnumerable<TopicPartition> partitions)
    {
        var topics = new List<WriteTxnMarkersRequest.WritableTxnMarkerTopic>();
        foreach (var partition in partitions)
        {
            var topic = topics.Find(topic => topic.Name == partition.Topic);
            if (topic is null)
                topics.Add(topic = new() { Name = partition.Topic, TopicId = known.Find(partition.Topic)?.Id ?? Uuid.Zero });
            topic.PartitionIndexes.Add(partition.Partition);
        }
        return topics;
    }

    private sealed record Decision(
        TransactionCoordinator Coordinator, int Partition, int CoordinatorEpoch, WriteTransactionMarkers Markers);
}
