using Platform.Broker.Quorum;
using Platform.Cluster.Replication;
using Platform.Operations;

namespace Platform.Broker.Replication;

/// <summary>
/// Asks the controller for changes of in-sync replicas: what has gathered goes into one AlterPartition, and one request
/// is under way at a time, so that a burst of changes costs few commits. Runs only while there is something to ask for.
/// </summary>
internal sealed class AlterPartitionManager(
    int brokerId, Func<long> brokerEpoch, IControllerChannel controller, TimeProvider time, ILogger logger)
    : IIsrChannel, IAsyncDisposable
{
    /// <summary>Most partitions of one request, so that its records fit into one batch.</summary>
    internal const int MaxPartitionsPerRequest = 5_000;

    private const long RejectionLogIntervalMs = 5 * 60_000;

    private static readonly TimeSpan RetryDelay = TimeSpan.FromMilliseconds(50);

    private readonly Lock _lock = new();
    private readonly Queue<Item> _unsent = new();
    private readonly CancellationTokenSource _stopping = new();
    private Task _sending = Task.CompletedTask;
    private bool _isSending;

    // Confined to the sending loop.
    private readonly HashSet<(TopicIdPartition Partition, int PartitionEpoch)> _loggedRejections = [];
    private long _forgetRejectionsAtMs = long.MinValue;

    private sealed record Item(TopicIdPartition Partition, IsrChange Change, Func<IsrAnswer, IsrOutcome> OnAnswer);

    private sealed record Result(Item Item, IsrOutcome Outcome, ErrorCode Error);

    /// <inheritdoc/>
    public void Submit(TopicIdPartition partition, IsrChange change, Func<IsrAnswer, IsrOutcome> onAnswer)
    {
        lock (_lock)
        {
            _unsent.Enqueue(new Item(partition, change, onAnswer));
            if (_isSending || _stopping.IsCancellationRequested)
                return;
            _isSending = true;
            _sending = SendAllAsync();
        }
    }

    /// <summary>Stops asking.</summary>
    public async ValueTask DisposeAsync()
    {
        await Background.CancelAsync(time, _stopping);
        await Background.WhenEnded(_sending);
    }

    private async Task SendAllAsync()
    {
        // The caller holds our lock, and is a handler that wants to go on.
        await Task.Yield();
        while (Take() is { Count: > 0 } items)
        {
            var answers = await AskAsync(items);
            var results = items.ConvertAll(item => Settle(item, answers));
            Log(results.FindAll(ShouldLog));
            if (results.Exists(static result => result.Outcome == IsrOutcome.Retry))
                await Task.Delay(RetryDelay, time, _stopping.Token);
        }
    }

    private List<Item> Take()
    {
        lock (_lock)
        {
            var items = new List<Item>();
            while (!_stopping.IsCancellationRequested && items.Count < MaxPartitionsPerRequest
                && _unsent.TryDequeue(out var item))
                items.Add(item);
            _isSending = items.Count > 0;
            return items;
        }
    }

    // Never throws: whatever goes wrong, the partitions hear of it and say whether they still want to know.
    private async Task<Dictionary<(Uuid, int), IsrAnswer>> AskAsync(List<Item> items)
    {
        try
        {
            var response = await controller.SendAsync(Request(items), cancellation: _stopping.Token);
            if (response.ErrorCode == ErrorCode.None)
                return Answers(response);
            logger.IsrChangesFailed(items.Count, response.ErrorCode.Describe());
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            logger.IsrChangesFailed(items.Count, error.Message);
        }
        return [];
    }

    private Result Settle(Item item, Dictionary<(Uuid, int), IsrAnswer> answers)
    {
        var answer = answers.GetValueOrDefault((item.Partition.TopicId, item.Partition.Partition))
            ?? IsrAnswer.Failed(ErrorCode.RequestTimedOut);
        var outcome = Tell(item, answer);
        logger.IsrChangeAnswered(item.Partition.TopicPartition, item.Change.LeaderEpoch, outcome, answer.Error);
        if (outcome == IsrOutcome.Retry)
            lock (_lock)
                _unsent.Enqueue(item);
        return new Result(item, outcome, answer.Error);
    }

    // A leader proposes a follower with a full or stalled disk every second, for as long as it is caught up.
    private bool ShouldLog(Result result)
    {
        var nowMs = time.SteadyMs();
        if (nowMs >= _forgetRejectionsAtMs)
        {
            _loggedRejections.Clear();
            _forgetRejectionsAtMs = nowMs + RejectionLogIntervalMs;
        }
        return result.Error != ErrorCode.IneligibleReplica
            || _loggedRejections.Add((result.Item.Partition, result.Item.Change.PartitionEpoch));
    }

    // A broker that comes back changes thousands of partitions in the same way: they share a line.
    private void Log(List<Result> results)
    {
        foreach (var alike in results.GroupBy(static result => (Isr: BrokerIds(result.Item.Change), result.Error)))
        {
            var partitions = Words.Names(alike.Select(static result => result.Item.Partition.TopicPartition.ToString()));
            if (alike.Key.Error == ErrorCode.None)
                logger.IsrChanged(partitions, alike.Key.Isr);
            else
                logger.IsrNotConfirmed(partitions, alike.Key.Isr, alike.Key.Error);
        }
    }

    private static string BrokerIds(IsrChange change) => string.Join(", ", change.NewIsr.Select(static member => member.BrokerId).Order());

    // One partition that cannot take its answer must not keep all others from changing.
    private IsrOutcome Tell(Item item, IsrAnswer answer)
    {
        try
        {
            return item.OnAnswer(answer);
        }
        catch (Exception error)
        {
            logger.IsrAnswerFailed(error, item.Partition.TopicPartition);
            return IsrOutcome.Unsettled;
        }
    }

    private AlterPartitionRequest Request(List<Item> items) => new()
    {
        BrokerId = brokerId,
        BrokerEpoch = brokerEpoch(),
        Topics = [.. items.GroupBy(item => item.Partition.TopicId).Select(topic => new AlterPartitionRequest.TopicData
        {
            TopicId = topic.Key,
            Partitions = [.. topic.Select(item => Describe(item.Partition.Partition, item.Change))],
        })],
    };

    private static AlterPartitionRequest.PartitionData Describe(int partition, IsrChange change) => new()
    {
        PartitionIndex = partition,
        LeaderEpoch = change.LeaderEpoch,
        PartitionEpoch = change.PartitionEpoch,
        NewIsrWithEpochs = [.. change.NewIsr.Select(member => new AlterPartitionRequest.BrokerState
        {
            BrokerId = member.BrokerId,
            BrokerEpoch = member.BrokerEpoch,
        })],
    };

    private static Dictionary<(Uuid, int), IsrAnswer> Answers(AlterPartitionResponse response)
    {
        var answers = new Dictionary<(Uuid, int), IsrAnswer>();
        foreach (var topic in response.Topics)
            foreach (var partition in topic.Partitions)
                answers[(topic.TopicId, partition.PartitionIndex)] = new IsrAnswer(
                    partition.ErrorCode, partition.LeaderEpoch, partition.PartitionEpoch, partition.Isr);
        return answers;
    }
}
