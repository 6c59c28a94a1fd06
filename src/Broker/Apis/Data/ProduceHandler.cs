using System.Runtime.InteropServices;
using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Broker.Schemas;
using Platform.Cluster.Quotas;
using Platform.Protocol.Records;
using Platform.Storage;
using static Platform.Broker.Apis.Data.ProduceResults;

namespace Platform.Broker.Apis.Data;

/// <summary>Produce (key 0): appends record batches to partitions that this broker leads.</summary>
/// <remarks>v3 batches of format 2 · v7 zstd · v8 errors per record · v9 flexible · v10 leader hints (KIP-951) ·
/// v11 abortable errors · v12 partitions join transactions by being written to (KIP-890) · v13 topic ids
/// (KIP-516).</remarks>
internal sealed class ProduceHandler(
    ReplicaManager replicas, ProduceGate gate, MetadataCache metadata, BrokerTopicMetrics metrics,
    ClientQuotaManager quotas, Func<bool> isInTouch, TopicClientTracker? clients = null)
    : IApiHandler<ProduceRequest, ProduceResponse>
{
    private const short FirstVersionWithZstd = 7;
    private const short FirstVersionWithHints = 10;
    private const string AdminClientId = "__admin_client";
    private const string Doubt = "This broker has had no recent contact with the controller, so another broker may be the leader by now.";
    private const string Early = "This broker has only just become the leader, and earlier batches of this producer may still be in flight.";
    private readonly LeaderHints _hints = new(replicas, metadata);

    public ValueTask<ProduceResponse?> HandleAsync(ProduceRequest request, RequestContext context)
    {
        if (!Acks.IsValid(request.Acks))
            return new(Reject(request, ErrorCode.InvalidRequiredAcks, "", context));
        context.Connection.HasDiskBacklog = null;
        if (FindSlowInTransaction(request) is not null)
        {
            context.Frame?.HoldForDisk();
            return AppendLater(request, context, context.Connection.Appended ?? Task.CompletedTask, default);
        }
        // While a request waits for the transaction coordinator or the schema registry, later ones of its connection wait behind it.
        if (context.Connection.Appended is { IsCompleted: false } earlier)
            return AppendLater(request, context, earlier, default);
        var words = gate.AskAsync(request, context);
        return words.IsCompletedSuccessfully
            ? Append(request, context, words.Result)
            : AppendLater(request, context, null, words);
    }

    // The verification of a transaction takes the log's lock, which a slow append holds.
    private Partition? FindSlowInTransaction(ProduceRequest request)
    {
        if (request.TransactionalId is null || !replicas.IsAnyDiskSlow)
            return null;
        return request.TopicData.SelectMany(topic => topic.PartitionData, (topic, data) => Find(topic, data.Index))
            .FirstOrDefault(static partition => partition is { IsLeader: true, Io.IsSlow: true });
    }

    private ValueTask<ProduceResponse?> AppendLater(
        ProduceRequest request, RequestContext context, Task? earlier, ValueTask<ProduceWords> words)
    {
        var appended = new TaskCompletionSource();
        context.Connection.Appended = appended.Task;
        return AppendLaterAsync(request, context, earlier, words, appended);
    }

    private async ValueTask<ProduceResponse?> AppendLaterAsync(
        ProduceRequest request, RequestContext context, Task? earlier, ValueTask<ProduceWords> pending,
        TaskCompletionSource appended)
    {
        // This request or the earlier one may wait for a slow disk.
        var waitingBytes = replicas.IsAnyDiskSlow ? (int)Bytes(request) : 0;
        context.Connection.Order.OnQueuedForDisk(waitingBytes);
        ValueTask<ProduceResponse?> answer;
        try
        {
            if (earlier is not null)
            {
                await earlier;
                if (FindSlowInTransaction(request) is { } slow)
                    await new ThreadSwitch(slow.Io.Appends.Queue);
                pending = gate.AskAsync(request, context);
            }
            answer = Append(request, context, await pending);
        }
        finally
        {
            appended.SetResult();
            context.Connection.Order.OnQueuedForDisk(-waitingBytes);
        }
        return await answer;
    }

    private ValueTask<ProduceResponse?> Append(ProduceRequest request, RequestContext context, in ProduceWords words)
    {
        if (words.Transaction.Error != ErrorCode.None)
            return new(Reject(request, words.Transaction.Error, "", context));
        var response = new ProduceResponse();
        var next = 0;
        var pending = default(Pending);
        foreach (var topic in request.TopicData)
        {
            var topicResponse = new ProduceResponse.TopicProduceResponse { Name = topic.Name, TopicId = topic.TopicId };
            response.Responses.Add(topicResponse);
            foreach (var data in topic.PartitionData)
            {
                var (error, transaction) = words.Transaction.Partitions is { } partitions ? partitions[next] : default;
                var verdict = words.Schemas?[next];
                next++;
                var answers = topicResponse.PartitionResponses;
                if (error != ErrorCode.None)
                    answers.Add(Failed(data.Index, error, null));
                else if (verdict is not null)
                    answers.Add(Refused(topic, data, verdict, context));
                else if (Find(topic, data.Index) is not { } partition)
                    answers.Add(Failed(data.Index, metadata.WhyNotHosted(topic.Name, topic.TopicId, data.Index), null));
                else if (partition.MustQueueAppends)
                    Queue(new(request, data, partition, transaction, context), answers, ref pending);
                else
                    answers.Add(Append(new(request, data, partition, transaction, context), context.NowMs, ref pending.Waits));
            }
        }
        response.ThrottleTimeMs = quotas.Record(ClientQuotaKeys.ProducerByteRate, context, Bytes(request));
        // Up to here nothing was awaited, so that appends keep the order of requests on the connection.
        return pending.Queued is null ? Finish(request, response, pending.Waits, context) : FinishQueuedAsync(request, response, pending, context);
    }

    // The append replaces the placeholder.
    private void Queue(PartitionAppend append, List<ProduceResponse.PartitionProduceResponse> answers, ref Pending pending)
    {
        var index = answers.Count;
        answers.Add(new());
        var allWaits = pending.Waits ??= [];
        pending.Queued ??= new QueuedAppends(append.Context);
        pending.Queued.Add(append.Partition, append.Data.Records.SizeInBytes, () =>
        {
            List<ReplicationWait>? waits = null;
            var answer = Append(append, replicas.Time.GetUtcNow().ToUnixTimeMilliseconds(), ref waits);
            lock (allWaits)
            {
                answers[index] = answer;
                allWaits.AddRange(waits ?? []);
            }
        });
    }

    private async ValueTask<ProduceResponse?> FinishQueuedAsync(
        ProduceRequest request, ProduceResponse response, Pending pending, RequestContext context)
    {
        await pending.Queued!.RunAsync();
        return await Finish(request, response, pending.Waits, context);
    }

    private ValueTask<ProduceResponse?> Finish(
        ProduceRequest request, ProduceResponse response, List<ReplicationWait>? waits, RequestContext context)
    {
        if (waits is null || request.Acks == Acks.None)
            clients?.ProduceCompleted(response, context);
        if (request.Acks == Acks.None)
            return AnswerNothing(response);
        if (waits is null)
            return new(WithHints(response, context));
        ReleaseRecords(request, context);
        return AwaitReplicationAsync(response, waits, context);
    }

    // Followers read the records from the log. Otherwise a stalled follower would use up the memory of all producers.
    private static void ReleaseRecords(ProduceRequest request, RequestContext context)
    {
        foreach (var topic in request.TopicData)
            foreach (var partition in topic.PartitionData)
                partition.Records = default;
        context.Frame?.Dispose();
    }

    private static long Bytes(ProduceRequest request)
    {
        long bytes = 0;
        foreach (var topic in request.TopicData)
            foreach (var partition in topic.PartitionData)
                bytes += partition.Records.SizeInBytes;
        return bytes;
    }

    private ProduceResponse? Reject(ProduceRequest request, ErrorCode error, string message, RequestContext context)
    {
        var response = Fail(request, error, message);
        if (response is not null)
            clients?.ProduceCompleted(response, context);
        return response;
    }

    public ProduceResponse? Fail(ProduceRequest request, ErrorCode error, string message)
    {
        if (request.Acks == Acks.None)
            return null;
        var response = new ProduceResponse();
        foreach (var topic in request.TopicData)
        {
            var topicResponse = new ProduceResponse.TopicProduceResponse { Name = topic.Name, TopicId = topic.TopicId };
            foreach (var data in topic.PartitionData)
                topicResponse.PartitionResponses.Add(Failed(data.Index, error, message));
            response.Responses.Add(topicResponse);
        }
        return response;
    }

    private ProduceResponse.PartitionProduceResponse Append(in PartitionAppend append, long nowMs, ref List<ReplicationWait>? waits)
    {
        var (request, data, partition, transaction, context) = append;
        if (Refuse(partition, request, data.Records, context) is { } refusal)
            return Failed(data.Index, refusal.Error, refusal.Message);
        if (partition.Log.Config is { KeepsOffsets: true } config && !request.IsRestore)
        {
            var (error, message) = ReadOnlyTopics.RejectionOf(config);
            partition.Log.OnRefused(data.Records.Memory.Span, error, nowMs);
            return Failed(data.Index, error, message);
        }

        // This request owns the frame, so the log can write offsets and epochs into it. Both are outside the CRC.
        var records = MemoryMarshal.AsMemory(data.Records.Memory);
        var origin = request.IsRestore ? AppendOrigin.Restore : AppendOrigin.Client;
        var appended = partition.AppendAsLeader(records, request.Acks, origin, expectedLeaderEpoch: -1, nowMs, transaction);
        if (appended.Error != ErrorCode.None)
        {
            metrics.ProduceFailed(partition.Id.Topic);
            return WhyMistaken(partition, appended.Error) is { } why ? Failed(data.Index, ErrorCode.NotLeaderOrFollower, why) : Answer(data.Index, appended);
        }
        var answer = Answer(data.Index, appended);
        var count = appended.LastOffset - appended.FirstOffset + 1;
        metrics.Produced(partition.Id.Topic, records.Length, count);
        clients?.Produced(partition, count, records.Length, context);
        if (request.Acks == Acks.All)
            Await(replicas.WhenReplicatedAsync(partition, appended.LastOffset + 1, appended.LeaderEpoch, request.TimeoutMs), answer, ref waits);
        return answer;
    }

    private static void Await(
        ValueTask<ErrorCode> replicated, ProduceResponse.PartitionProduceResponse answer, ref List<ReplicationWait>? waits)
    {
        if (!replicated.IsCompletedSuccessfully)
            (waits ??= []).Add(new ReplicationWait(answer, replicated));
        else
            Tell(answer, replicated.Result);
    }

    private static void Tell(ProduceResponse.PartitionProduceResponse answer, ErrorCode replicated)
    {
        if (replicated == ErrorCode.None)
            return;
        answer.ErrorCode = replicated;
        answer.ErrorMessage = replicated.Describe();
    }

    // A leader that stood still, or is cut off, lacks what its successor has taken meanwhile. Clients whose metadata lead them back
    // here would give up for good, or begin anew and write twice, when they were told of a gap that is none. Its successor lacks what
    // clients still wait for there.
    private string? WhyMistaken(Partition partition, ErrorCode error) =>
        error is not (ErrorCode.OutOfOrderSequenceNumber or ErrorCode.UnknownProducerId) ? null
        : !isInTouch() ? Doubt
        : error == ErrorCode.OutOfOrderSequenceNumber && partition.HasJustTakenOver ? Early : null;

    private ProduceResponse.PartitionProduceResponse Refused(
        ProduceRequest.TopicProduceData topic, ProduceRequest.PartitionProduceData data, SchemaVerdict verdict,
        RequestContext context)
    {
        // What stands behind it must not overtake it when it may come again.
        if (verdict.Violations.Count == 0)
            Find(topic, data.Index)?.Log.OnRefused(data.Records.Memory.Span, verdict.Error, context.NowMs);
        var refused = Failed(data.Index, verdict.Error, verdict.Message);
        foreach (var (batchIndex, message) in verdict.Violations)
            refused.RecordErrors.Add(new() { BatchIndex = batchIndex, BatchIndexErrorMessage = message });
        return refused;
    }

    private Partition? Find(ProduceRequest.TopicProduceData topic, int partition) => topic.TopicId != Uuid.Zero
        ? replicas.Find(topic.TopicId, partition)
        : replicas.Find(new TopicPartition(topic.Name, partition));

    private static (ErrorCode Error, string Message)? Refuse(
        Partition partition, ProduceRequest request, RecordsData records, RequestContext context)
    {
        if (InternalTopics.IsInternal(partition.Id.Topic) && context.ClientId != AdminClientId)
            return (ErrorCode.InvalidTopicException, $"{partition.Id.Topic} is an internal topic; clients cannot produce to it");
        if (records.SizeInBytes < RecordBatchHeader.Size)
            return (ErrorCode.CorruptMessage, $"{records.SizeInBytes} bytes of records are shorter than a batch header");
        var batch = RecordBatchHeader.Read(records.Memory.Span);
        // Whoever may write to a topic must not add to the transactions of others: the right to do so is asked for by the id.
        if (batch.IsTransactional && request.TransactionalId is null)
            return (ErrorCode.TransactionalIdAuthorizationFailed, "transactional records require a transactional id");
        if (batch.Compression == CompressionType.Zstd && context.ApiVersion < FirstVersionWithZstd)
            return (ErrorCode.UnsupportedCompressionType, $"zstd requires Produce version {FirstVersionWithZstd} or later (KIP-110)");
        return null;
    }

    // With acks=0 nobody reads an error: closing the connection makes the client look at its metadata again.
    private static ValueTask<ProduceResponse?> AnswerNothing(ProduceResponse response)
    {
        foreach (var topic in response.Responses)
            foreach (var partition in topic.PartitionResponses)
                if (partition.ErrorCode != ErrorCode.None)
                    throw new UnansweredRequestException($"produce with acks=0 to {topic.Name}-{partition.Index} failed: {partition.ErrorMessage}");
        return default;
    }

    private async ValueTask<ProduceResponse?> AwaitReplicationAsync(
        ProduceResponse response, List<ReplicationWait> waits, RequestContext context)
    {
        if (context.Connection.CountReplicating(+1) > 1)
            replicas.Linger?.OnPipelinedProduce();
        foreach (var (answer, replicated) in waits)
            Tell(answer, await replicated);
        context.Connection.CountReplicating(-1);
        clients?.ProduceCompleted(response, context);
        return WithHints(response, context);
    }

    // KIP-951: who came to the wrong broker is told the right one.
    private ProduceResponse WithHints(ProduceResponse response, RequestContext context)
    {
        if (context.ApiVersion < FirstVersionWithHints)
            return response;
        foreach (var topic in response.Responses)
            foreach (var partition in topic.PartitionResponses)
                if (LeaderHints.Explains(partition.ErrorCode)
                    && _hints.Find(topic.Name, topic.TopicId, partition.Index, context.ListenerName) is { } hint)
                    Add(response, partition, hint);
        return response;
    }

    private static void Add(ProduceResponse response, ProduceResponse.PartitionProduceResponse partition, LeaderHint hint)
    {
        partition.CurrentLeader = new() { LeaderId = hint.LeaderId, LeaderEpoch = hint.LeaderEpoch };
        if (hint.EndPoint is { } endPoint && response.NodeEndpoints.TrueForAll(known => known.NodeId != hint.LeaderId))
            response.NodeEndpoints.Add(
                new() { NodeId = hint.LeaderId, Host = endPoint.Host, Port = endPoint.Port, Rack = hint.Rack });
    }

    private readonly record struct PartitionAppend(
        ProduceRequest Request, ProduceRequest.PartitionProduceData Data, Partition Partition, TransactionAppend Transaction,
        RequestContext Context);

    // The work that a response waits for. Both are null for most requests without replication.
    private struct Pending
    {
        public QueuedAppends? Queued;
        public List<ReplicationWait>? Waits;
    }

    // Begun when the batch is appended, so that the time of a request runs once and not for each of its partitions.
    private readonly record struct ReplicationWait(
        ProduceResponse.PartitionProduceResponse Answer, ValueTask<ErrorCode> Replicated);
}
