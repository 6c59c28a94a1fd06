using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Broker.Tiering;
using Platform.Protocol.Records;
using Platform.Storage;
using Platform.Storage.Logs;

namespace Platform.Broker.Apis.Data;

/// <summary>ListOffsets (key 2): the offset at a time, or at one of the special places.</summary>
/// <remarks>v2 isolation level · v4 leader epochs · v7 max timestamp (KIP-734) · v8 earliest local (KIP-405) ·
/// v9 last tiered · v11 earliest not uploaded.</remarks>
internal sealed class ListOffsetsHandler(
    ReplicaManager replicas, MetadataCache metadata, RemoteListOffsets? remote = null)
    : IApiHandler<ListOffsetsRequest, ListOffsetsResponse>
{
    private const long Latest = -1;
    private const long Earliest = -2;
    private const long MaxTimestamp = -3;
    private const long EarliestLocal = -4;
    private const long LatestTiered = -5;
    private const long EarliestPendingUpload = -6;
    private const sbyte ReadCommitted = 1;
    // Tools that compare replicas say so in place of a replica's id.
    private const int AnyReplica = -2;
    private const short FirstVersionWithEpochs = 4;
    private const short FirstVersionWithOffsetNotAvailable = 5;

    public ValueTask<ListOffsetsResponse?> HandleAsync(ListOffsetsRequest request, RequestContext context) =>
        replicas.IsAnyDiskSlow && FindBlocking(request) is { } slow ? ListSlowAsync(slow, request, context) : ListAsync(request, context);

    // Only a search by time reads the disk.
    private Partition? FindBlocking(ListOffsetsRequest request) => (
        from topic in request.Topics
        from asked in topic.Partitions
        where asked.Timestamp is >= 0 or MaxTimestamp
        select replicas.Find(new TopicPartition(topic.Name, asked.PartitionIndex)))
        .FirstOrDefault(partition => partition is { Io.IsSlow: true }
            && (partition.IsLeader || request.ReplicaId == AnyReplica));

    private async ValueTask<ListOffsetsResponse?> ListSlowAsync(Partition slow, ListOffsetsRequest request, RequestContext context)
    {
        await slow.Io.ToReadThread();
        return await ListAsync(request, context);
    }

    private ValueTask<ListOffsetsResponse?> ListAsync(ListOffsetsRequest request, RequestContext context)
    {
        var repeated = Repeated(request);
        var pending = new List<Task>();
        var response = Answer(request, (topic, partition) =>
        {
            if (repeated?.Contains(new TopicPartition(topic, partition.PartitionIndex)) == true)
                return Failed(partition.PartitionIndex, ErrorCode.InvalidRequest);
            var answer = Find(topic, partition, request, context.ApiVersion);
            if (IsRemote(topic, partition, answer) is { } hosted)
                pending.Add(FindRemoteAsync(hosted, partition, answer, request, context));
            return answer;
        });
        return pending.Count == 0 ? new(response) : WhenAllAsync(response, pending);
    }

    // Clients name each topic once, and its partitions in order. To count all of them costs more than to look them up.
    private static HashSet<TopicPartition>? Repeated(ListOffsetsRequest request)
    {
        var isInOrder = request.Topics.DistinctBy(static topic => topic.Name).Count() == request.Topics.Count
            && request.Topics.TrueForAll(static topic => topic.Partitions.Zip(topic.Partitions.Skip(1))
                .All(static pair => pair.First.PartitionIndex < pair.Second.PartitionIndex));
        return isInOrder ? null : [.. request.Topics.SelectMany(topic => topic.Partitions, (topic, partition) =>
            new TopicPartition(topic.Name, partition.PartitionIndex)).CountBy(partition => partition).Where(one => one.Value > 1).Select(one => one.Key)];
    }

    private static async ValueTask<ListOffsetsResponse?> WhenAllAsync(ListOffsetsResponse response, List<Task> pending)
    {
        await Task.WhenAll(pending);
        return response;
    }

    private Partition? IsRemote(string topic, ListOffsetsRequest.ListOffsetsPartition asked,
        ListOffsetsResponse.ListOffsetsPartitionResponse answer) => remote is not null && answer.ErrorCode == ErrorCode.None
            && replicas.Find(new TopicPartition(topic, asked.PartitionIndex)) is { } hosted
            && RemoteListOffsets.IsNeeded(hosted.Log, asked.Timestamp) ? hosted : null;

    // The local answer is there; what remote storage says takes its place (KIP-405).
    private async Task FindRemoteAsync(Partition partition, ListOffsetsRequest.ListOffsetsPartition asked,
        ListOffsetsResponse.ListOffsetsPartitionResponse answer, ListOffsetsRequest request, RequestContext context)
    {
        try
        {
            var found = await remote!.FindAsync(partition, asked.Timestamp, request.TimeoutMs, context.Aborted);
            var isVisible = found is { } at && at.Offset < EndFor(partition.Log, Reader(request));
            (answer.Offset, answer.Timestamp, answer.LeaderEpoch) = isVisible ? found!.Value : (-1, -1, -1);
            if (context.ApiVersion < FirstVersionWithEpochs)
                answer.LeaderEpoch = -1;
        }
        catch (OperationCanceledException)
        {
            answer.ErrorCode = ErrorCode.RequestTimedOut;
        }
        catch (IOException)
        {
            answer.ErrorCode = ErrorCode.KafkaStorageError;
        }
    }

    private static ListOffsetsResponse Answer(
        ListOffsetsRequest request,
        Func<string, ListOffsetsRequest.ListOffsetsPartition, ListOffsetsResponse.ListOffsetsPartitionResponse> answer) => new()
        {
            Topics = request.Topics.ConvertAll(topic => new ListOffsetsResponse.ListOffsetsTopicResponse
            {
                Name = topic.Name,
                Partitions = topic.Partitions.ConvertAll(p => answer(topic.Name, p)),
            }),
        };

    private ListOffsetsResponse.ListOffsetsPartitionResponse Find(
        string topic, ListOffsetsRequest.ListOffsetsPartition asked, ListOffsetsRequest request, short version)
    {
        var index = asked.PartitionIndex;
        if (replicas.Find(new TopicPartition(topic, index)) is not { } partition)
            return Failed(index, metadata.WhyNotHosted(topic, Uuid.Zero, index));
        if (!IsKnown(asked.Timestamp, version))
            return Failed(index, ErrorCode.UnsupportedVersion);
        try
        {
            if (request.ReplicaId == AnyReplica)
                return Found(partition, asked, Reader(request), version);
            var error = partition.AskLeader(
                asked.CurrentLeaderEpoch, led => Found(led, asked, Reader(request), version), out var found);
            return error == ErrorCode.None ? found! : Failed(index, error);
        }
        catch (KafkaStorageException)
        {
            return Failed(index, ErrorCode.KafkaStorageError);
        }
        // A time may lie in a segment that is damaged. That is no reason to leave other partitions without an answer.
        catch (Exception damage) when (damage is CorruptRecordException or CorruptLogException)
        {
            return Failed(index, ErrorCode.CorruptMessage);
        }
    }

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Found(
        Partition partition, ListOffsetsRequest.ListOffsetsPartition asked, FetchIsolation reader, short version)
    {
        var index = asked.PartitionIndex;
        var (offset, timestamp, epoch) = Locate(partition, asked.Timestamp, reader);
        if (IsBehindNewLeader(partition, asked.Timestamp, offset, reader))
            return Failed(index, version >= FirstVersionWithOffsetNotAvailable
                ? ErrorCode.OffsetNotAvailable : ErrorCode.LeaderNotAvailable);
        return new()
        {
            PartitionIndex = index,
            Offset = offset,
            Timestamp = timestamp,
            LeaderEpoch = version >= FirstVersionWithEpochs ? epoch : -1,
        };
    }

    private static FetchIsolation Reader(ListOffsetsRequest request) => request.ReplicaId is >= 0 or AnyReplica ? FetchIsolation.LogEnd
        : request.IsolationLevel == ReadCommitted ? FetchIsolation.TxnCommitted : FetchIsolation.HighWatermark;

    // KIP-207: after an election the watermark may lie behind what the leader before had told already.
    private static bool IsBehindNewLeader(Partition partition, long timestamp, long offset, FetchIsolation reader) =>
        reader != FetchIsolation.LogEnd && (timestamp == Latest || (timestamp >= 0 && offset < 0))
        && !partition.IsWatermarkKnown;

    private static bool IsKnown(long timestamp, short version) => timestamp switch
    {
        >= 0 or Latest or Earliest => true,
        MaxTimestamp => version >= 7,
        EarliestLocal => version >= 8,
        LatestTiered => version >= 9,
        EarliestPendingUpload => version >= 11,
        _ => false,
    };

    private static (long Offset, long Timestamp, int Epoch) Locate(Partition partition, long timestamp, FetchIsolation reader)
    {
        var log = partition.Log;
        var end = EndFor(log, reader);
        switch (timestamp)
        {
            case Latest:
                return (end, -1, partition.LeaderEpoch);
            case Earliest:
                return At(log, log.LogStartOffset);
            case EarliestLocal:
                return At(log, log.LocalLogStartOffset);
            case LatestTiered:
                return log.HighestOffsetInRemoteStorage is >= 0 and var tiered ? At(log, tiered) : (-1, -1, -1);
            case EarliestPendingUpload:
                return PendingUpload(log) is { } pending ? At(log, pending) : (-1, -1, -1);
        }
        var found = log.OffsetForTimestamp(timestamp);
        return found is { } at && at.Offset < end ? (at.Offset, at.Timestamp, at.LeaderEpoch ?? -1) : (-1, -1, -1);
    }

    // KIP-1023. Unknown while this leader has not heard yet what is in remote storage.
    private static long? PendingUpload(UnifiedLog log)
    {
        if (!log.Config.RemoteStorageEnable)
            return null;
        if (log.HighestOffsetInRemoteStorage is >= 0 and var tiered)
            return Math.Max(tiered + 1, log.LogStartOffset);
        return log.LocalLogStartOffset == log.LogStartOffset ? log.LogStartOffset : null;
    }

    private static (long Offset, long Timestamp, int Epoch) At(UnifiedLog log, long offset) =>
        (offset, -1, log.EpochForOffset(offset) ?? -1);

    private static long EndFor(UnifiedLog log, FetchIsolation reader) => reader switch
    {
        FetchIsolation.LogEnd => log.LogEndOffset,
        FetchIsolation.TxnCommitted => log.LastStableOffset,
        _ => log.HighWatermark,
    };

    private static ListOffsetsResponse.ListOffsetsPartitionResponse Failed(int index, ErrorCode error) =>
        new() { PartitionIndex = index, ErrorCode = error };
}
