using Platform.Client.Consuming;
using Platform.Client.Network;

namespace Platform.Client.Sharing;

/// <summary>A share session with one broker: what is read there, and what is still to be said of its records. One request at a time.</summary>
internal sealed class ShareLeader(int nodeId, string memberId, KafkaCluster cluster, ConsumerOptions options)
{
    private const int WaitGraceMs = 5_000;
    private const int First = 0;
    private const int Last = -1;
    private const sbyte RecordLimit = 1;

    private readonly Dictionary<(Uuid TopicId, int Partition), Verdicts> _told = [];
    private HashSet<(Uuid TopicId, int Partition)> _known = [];
    private int _epoch = First;
    private long _pausedUntilMs;

    /// <summary>The fetch that is under way, or that nobody has looked at yet.</summary>
    public Task<ShareFetchResponse>? Fetch { get; set; }

    /// <summary>True for a moment after a failure, so that one that stays does not keep the broker busy.</summary>
    public bool IsPaused => options.NowMs < _pausedUntilMs;

    /// <summary>True when something is still to be said.</summary>
    public bool HasVerdicts => Told().Any();

    /// <summary>Waits with the next fetch.</summary>
    public void Pause() => _pausedUntilMs = options.NowMs + options.RetryBackoffMs;

    /// <summary>Notes what became of a record; sent with the next request.</summary>
    public void Tell((Uuid TopicId, int Partition) from, long offset, sbyte verdict)
    {
        if (!_told.TryGetValue(from, out var verdicts))
            _told[from] = verdicts = new Verdicts();
        verdicts.Add(offset, verdict);
    }

    /// <summary>Asks for records of these partitions, and says what became of others.</summary>
    public async Task<ShareFetchResponse> FetchAsync(
        HashSet<(Uuid TopicId, int Partition)> wanted, int maxRecords, int maxWaitMs)
    {
        await Task.Yield();
        if (_epoch == First)
            Forget();
        var request = new ShareFetchRequest
        {
            GroupId = options.GroupId,
            MemberId = memberId,
            ShareSessionEpoch = _epoch,
            MaxWaitMs = maxWaitMs,
            MinBytes = options.FetchMinBytes,
            MaxBytes = options.FetchMaxBytes,
            MaxRecords = maxRecords,
            BatchSize = maxRecords,
            ShareAcquireMode = RecordLimit,
            Topics = Group(wanted.Except(_known).Union(Told()), static (topicId, partitions) => new ShareFetchRequest.FetchTopic
            {
                TopicId = topicId,
                Partitions = partitions,
            }, (from, batches) => new ShareFetchRequest.FetchPartition
            {
                PartitionIndex = from.Partition,
                AcknowledgementBatches = [.. batches.Select(static batch => new ShareFetchRequest.AcknowledgementBatch
                {
                    FirstOffset = batch.First,
                    LastOffset = batch.Last,
                    AcknowledgeTypes = batch.Types,
                })],
            }),
            ForgottenTopicsData = [.. _known.Except(wanted).GroupBy(static one => one.TopicId).Select(static topic => new ShareFetchRequest.ForgottenTopic
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(static one => one.Partition)],
            })],
        };
        _known = wanted;
        return await SendAsync(request, static response => response.ErrorCode, maxWaitMs + WaitGraceMs);
    }

    /// <summary>Says what became of records without asking for more.</summary>
    /// <param name="isLast">Whether the session ends: what was not spoken of goes to others at once.</param>
    /// <returns>The first error of a partition, or none.</returns>
    public async Task<ErrorCode> AcknowledgeAsync(bool isLast)
    {
        if (_epoch == First || (!isLast && !Told().Any()))
            return ErrorCode.None;
        var response = await SendAsync(new ShareAcknowledgeRequest
        {
            GroupId = options.GroupId,
            MemberId = memberId,
            ShareSessionEpoch = isLast ? Last : _epoch,
            Topics = Group(Told(), static (topicId, partitions) => new ShareAcknowledgeRequest.AcknowledgeTopic
            {
                TopicId = topicId,
                Partitions = partitions,
            }, static (from, batches) => new ShareAcknowledgeRequest.AcknowledgePartition
            {
                PartitionIndex = from.Partition,
                AcknowledgementBatches = [.. batches.Select(static batch => new ShareAcknowledgeRequest.AcknowledgementBatch
                {
                    FirstOffset = batch.First,
                    LastOffset = batch.Last,
                    AcknowledgeTypes = batch.Types,
                })],
            }),
        }, static response => response.ErrorCode, options.RequestTimeoutMs);
        return response.Responses.SelectMany(static topic => topic.Partitions).Select(static partition => partition.ErrorCode)
            .Prepend(response.ErrorCode).FirstOrDefault(static error => error != ErrorCode.None);
    }

    private IEnumerable<(Uuid TopicId, int Partition)> Told() => _told.Where(static told => !told.Value.IsEmpty).Select(static told => told.Key);

    private List<TTopic> Group<TTopic, TPartition>(
        IEnumerable<(Uuid TopicId, int Partition)> partitions, Func<Uuid, List<TPartition>, TTopic> topic,
        Func<(Uuid TopicId, int Partition), IEnumerable<(long First, long Last, List<sbyte> Types)>, TPartition> partition) =>
        [.. partitions.ToList().GroupBy(static one => one.TopicId).Select(ofTopic => topic(
            ofTopic.Key, [.. ofTopic.Select(one => partition(one, _told.GetValueOrDefault(one)?.Take() ?? []))]))];

    // A session that the broker does not know has to begin again, and what members had in it is free.
    private async Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, Func<TResponse, ErrorCode> errorOf, int timeoutMs)
        where TResponse : class, IResponse, new()
    {
        try
        {
            var connection = await cluster.ConnectAsync(Destination.Node(nodeId), ConnectionUse.Fetch);
            var response = await connection.SendAsync(request, new RequestSettings(TimeoutMs: timeoutMs), CancellationToken.None);
            _epoch = errorOf(response) != ErrorCode.None ? First : _epoch == int.MaxValue ? First + 1 : _epoch + 1;
            return response;
        }
        catch (KafkaException)
        {
            _epoch = First;
            throw;
        }
    }

    private void Forget()
    {
        _told.Clear();
        _known = [];
    }
}
