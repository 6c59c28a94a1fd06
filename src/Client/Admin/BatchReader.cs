using Platform.Client.Metadata;
using Platform.Client.Network;

namespace Platform.Client.Admin;

/// <summary>Where a fetch starts in one partition.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">The fetch offset.</param>
/// <param name="TopicId">With an id, the broker rejects a new topic of the same name. Zero fetches by name.</param>
/// <param name="LeaderEpoch">The current leader epoch, or -1 to skip the broker's check.</param>
/// <param name="LastFetchedEpoch">The epoch of the previous batch, or -1. It reveals a truncation.</param>
internal readonly record struct FetchPosition(
    TopicPartition Partition, long Offset, Uuid TopicId = default, int LeaderEpoch = -1, int LastFetchedEpoch = -1);

/// <summary>The partitions of one fetch response. Their records are valid until this is disposed.</summary>
internal sealed class BatchResponse(PooledResponse<FetchResponse> pooled) : IDisposable
{
    /// <summary>A throttled response may lack partitions.</summary>
    public Dictionary<TopicPartition, FetchResponse.PartitionData> Partitions { get; } = [];

    public int ThrottleTimeMs => pooled.Response.ThrottleTimeMs;

    public void Dispose() => pooled.Dispose();
}

/// <summary>Fetches record batches by offset, without a consumer and without decompressing them.</summary>
/// <param name="MaxBytes">The byte budget of a response. A leader always returns the first batch.</param>
/// <param name="MaxWaitMs">How long a leader waits if there are no records.</param>
internal sealed record BatchReader(int MaxBytes, int MaxWaitMs = 0)
{
    private const short LastVersionWithNames = 12;
    private const short FirstVersionWithLastEpoch = 12;

    public int PartitionMaxBytes { get; init; } = MaxBytes;

    /// <summary>Whether responses end at the last stable offset, and list the aborted transactions.</summary>
    public bool ReadsCommitted { get; init; }

    /// <summary>For a caller that polls the same partitions of one broker, with one fetch at a time.</summary>
    public BatchSession? Session { get; init; }

    /// <summary>Sends one fetch. Earlier positions get the byte budget first, unless a session rotates them.</summary>
    /// <exception cref="KafkaException">The whole request has failed.</exception>
    public Task<BatchResponse> FetchAsync(
        BrokerConnection leader, IReadOnlyList<FetchPosition> positions, CancellationToken cancellation) =>
        FetchAsync(leader, positions, isPooled: true, cancellation);

    /// <summary>Fetches one partition, and follows its leader. The records stay valid.</summary>
    /// <param name="cluster">The cluster.</param>
    /// <param name="position">The partition and offset.</param>
    /// <param name="whyEmpty">Finds the error of a response without records, which may be retriable.</param>
    /// <param name="cancellation">Stops the retries.</param>
    public Task<(ErrorCode Error, FetchResponse.PartitionData Data)> ReadAsync(
        KafkaCluster cluster, FetchPosition position, Func<CancellationToken, Task<ErrorCode>>? whyEmpty,
        CancellationToken cancellation) =>
        new LeaderRequests<FetchResponse.PartitionData>(cluster).RunOneAsync(position.Partition, async (node, token) =>
        {
            var leader = await cluster.ConnectAsync(node, ConnectionUse.General, token);
            using var response = await FetchAsync(leader, [position], isPooled: false, token);
            if (!response.Partitions.TryGetValue(position.Partition, out var data))
                return (ErrorCode.OffsetNotAvailable, new());
            var isEmpty = data.ErrorCode == ErrorCode.None && data.Records.SizeInBytes == 0;
            return (isEmpty && whyEmpty is not null ? await whyEmpty(token) : data.ErrorCode, data);
        }, cancellation);

    private async Task<BatchResponse> FetchAsync(
        BrokerConnection leader, IReadOnlyList<FetchPosition> positions, bool isPooled, CancellationToken cancellation)
    {
        var hasIds = positions.All(static position => position.TopicId != Uuid.Zero);
        var version = leader.Versions.Pick(ApiKeys.Get(ApiKey.Fetch), hasIds ? short.MaxValue : LastVersionWithNames);
        var request = RequestFor(positions, version);
        var settings = new RequestSettings(MaxVersion: version);
        var pooled = isPooled
            ? await leader.SendPooledAsync(request, settings, cancellation)
            : new(await leader.SendAsync(request, settings, cancellation), frame: null);
        if (pooled.Response.ErrorCode is not ErrorCode.None and var error)
        {
            pooled.Dispose();
            // The broker has lost the session, for example in a restart. The next request is a full fetch.
            if (request.SessionEpoch > 0)
                return await FetchAsync(leader, positions, isPooled, cancellation);
            throw KafkaException.For(error, $"fetch from {leader.Endpoint}");
        }
        var names = new Dictionary<Uuid, string>();
        foreach (var position in positions)
            names[position.TopicId] = position.Partition.Topic;
        var response = new BatchResponse(pooled);
        foreach (var topic in pooled.Response.Responses)
        {
            var name = version > LastVersionWithNames ? names.GetValueOrDefault(topic.TopicId, "") : topic.Topic;
            foreach (var data in topic.Partitions)
                response.Partitions[new(name, data.PartitionIndex)] = data;
        }
        Session?.Complete(pooled.Response, positions, response.Partitions);
        return response;
    }

    private FetchRequest RequestFor(IReadOnlyList<FetchPosition> positions, short version)
    {
        var request = new FetchRequest
        {
            MaxWaitMs = MaxWaitMs,
            MinBytes = MaxWaitMs > 0 ? 1 : 0,
            MaxBytes = MaxBytes,
            IsolationLevel = ReadsCommitted ? (sbyte)1 : (sbyte)0,
        };
        foreach (var position in Session?.Begin(request, positions) ?? positions)
        {
            if (request.Topics.Count == 0 || request.Topics[^1].Topic != position.Partition.Topic)
                request.Topics.Add(new() { Topic = position.Partition.Topic, TopicId = position.TopicId });
            request.Topics[^1].Partitions.Add(new()
            {
                Partition = position.Partition.Partition,
                CurrentLeaderEpoch = position.LeaderEpoch,
                FetchOffset = position.Offset,
                LastFetchedEpoch = version >= FirstVersionWithLastEpoch ? position.LastFetchedEpoch : -1,
                PartitionMaxBytes = PartitionMaxBytes,
            });
        }
        return request;
    }
}

/// <summary>
/// A fetch session (KIP-227), in which requests and responses omit idle partitions. The caller does not notice that:
/// it passes all positions, and gets an omitted partition back with its last offsets and no records.
/// </summary>
internal sealed class BatchSession
{
    private const int FullFetchEpoch = 0;

    /// <summary>The positions that the broker has, and the offsets that it reported last.</summary>
    private readonly Dictionary<TopicPartition, (FetchPosition Position, FetchResponse.PartitionData Idle)> _known = [];

    private int _id;
    private int _sentEpoch;

    /// <summary>That of a full fetch until a response arrives, so that any failure starts a new session.</summary>
    private int _nextEpoch = FullFetchEpoch;

    /// <summary>Adds the session to a request, and returns the positions that the request must list.</summary>
    public IEnumerable<FetchPosition> Begin(FetchRequest request, IReadOnlyList<FetchPosition> positions)
    {
        // Partitions rarely leave, so a full fetch takes the place of a list of forgotten ones.
        var kept = positions.Count(
            one => _known.TryGetValue(one.Partition, out var known) && known.Position.TopicId == one.TopicId);
        _sentEpoch = kept == _known.Count ? _nextEpoch : FullFetchEpoch;
        _nextEpoch = FullFetchEpoch;
        if (_sentEpoch == FullFetchEpoch)
            _known.Clear();
        request.SessionId = _id;
        request.SessionEpoch = _sentEpoch;
        return positions.Where(one => !_known.TryGetValue(one.Partition, out var known) || known.Position != one);
    }

    /// <summary>Adds the partitions that the broker has omitted to <paramref name="partitions"/>.</summary>
    public void Complete(
        FetchResponse response, IReadOnlyList<FetchPosition> positions,
        Dictionary<TopicPartition, FetchResponse.PartitionData> partitions)
    {
        _id = response.SessionId == 0 && _sentEpoch != FullFetchEpoch ? _id : response.SessionId;
        // A throttled response also omits partitions that have changed.
        if (response.SessionId == 0 || response.ThrottleTimeMs > 0)
            return;
        foreach (var position in positions)
        {
            if (partitions.TryGetValue(position.Partition, out var data))
                _known[position.Partition] = (position, WithoutRecords(data));
            else if (_known.TryGetValue(position.Partition, out var known))
                _known[position.Partition] = (position, partitions[position.Partition] = known.Idle);
            else
                return;
        }
        _nextEpoch = _sentEpoch == int.MaxValue ? 1 : _sentEpoch + 1;
    }

    private static FetchResponse.PartitionData WithoutRecords(FetchResponse.PartitionData data) => new()
    {
        PartitionIndex = data.PartitionIndex,
        ErrorCode = data.ErrorCode,
        HighWatermark = data.HighWatermark,
        LastStableOffset = data.LastStableOffset,
        LogStartOffset = data.LogStartOffset,
        Records = RecordsData.Empty,
    };
}
