using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Broker.Schemas;
using Platform.Cluster.Quotas;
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
    private const short FirstVersionWithHints = 10;
    private readonly LeaderHints _hints = new(replicas, metadata);
    private readonly ProduceAppender _appender = new(metrics, isInTouch, clients);

    public ValueTask<ProduceResponse?> HandleAsync(ProduceRequest request, RequestContext context)
    {
        var connection = context.Connection;
        // The producer will get no response, and so it sends these records again.
        if (connection.IsClosing && request.Acks != Acks.None)
            return default;
        if (!Acks.IsValid(request.Acks))
            return new(Reject(request, ErrorCode.InvalidRequiredAcks, "", context));
        connection.HasDiskBacklog = null;
        connection.ProducesOutsideTransactions |= request.TransactionalId is null;
        var produce = new PendingProduce(request, context, replicas, _appender, Finish);
        if (FindSlowInTransaction(request) is not null)
        {
            context.Frame?.HoldForDisk();
            _ = AppendLaterAsync(produce, connection.Appended ?? Task.CompletedTask, default);
        }
        else if (connection.Appended is { IsCompleted: false } earlier)
        {
            _ = AppendLaterAsync(produce, earlier, default);
        }
        else
        {
            AppendWhenAllowed(produce);
        }
        return new(produce.Result);
    }

    private void AppendWhenAllowed(PendingProduce produce)
    {
        var words = gate.AskAsync(produce.Request, produce.Context);
        if (!words.IsCompletedSuccessfully)
        {
            _ = AppendLaterAsync(produce, earlier: null, words);
            return;
        }
        AddPartitions(produce, words.Result);
        // Only a partition with followers can get another leader while its append blocks this thread.
        if (produce.HasFollowers && produce.Context.Frame is not null)
            produce.Context.Connection.Produces.Defer(produce);
        else
            produce.TryAppend(resume: null);
    }

    // The verification of a transaction takes the log's lock, which a slow append holds.
    private Partition? FindSlowInTransaction(ProduceRequest request)
    {
        if (request.TransactionalId is null || !replicas.IsAnyDiskSlow)
            return null;
        return request.TopicData.SelectMany(topic => topic.PartitionData, (topic, data) => Find(topic, data.Index))
            .FirstOrDefault(static partition => partition is { IsLeader: true, Io.IsSlow: true });
    }

    // While a request waits for the transaction coordinator or the schema registry, later ones wait behind it.
    private async Task AppendLaterAsync(PendingProduce produce, Task? earlier, ValueTask<ProduceWords> words)
    {
        var connection = produce.Context.Connection;
        var appended = new TaskCompletionSource();
        connection.Appended = appended.Task;
        // This request or the earlier one may wait for a slow disk.
        var waitingBytes = replicas.IsAnyDiskSlow ? (int)Bytes(produce.Request) : 0;
        connection.Order.OnQueuedForDisk(waitingBytes);
        try
        {
            if (earlier is not null)
            {
                await earlier;
                if (FindSlowInTransaction(produce.Request) is { } slow)
                    await new ThreadSwitch(slow.Io.Appends.Queue);
                words = gate.AskAsync(produce.Request, produce.Context);
            }
            AddPartitions(produce, await words);
        }
        catch (Exception error)
        {
            produce.Failure = error;
        }
        if (produce.TryAppend(resume: StartNext))
            StartNext();

        void StartNext()
        {
            appended.SetResult();
            connection.Order.OnQueuedForDisk(-waitingBytes);
        }
    }

    private void AddPartitions(PendingProduce produce, in ProduceWords words)
    {
        var context = produce.Context;
        var next = 0;
        foreach (var topic in produce.Request.TopicData)
        {
            var topicResponse = new ProduceResponse.TopicProduceResponse { Name = topic.Name, TopicId = topic.TopicId };
            produce.Response.Responses.Add(topicResponse);
            var results = topicResponse.PartitionResponses;
            results.Capacity = topic.PartitionData.Count;
            foreach (var data in topic.PartitionData)
            {
                var (error, transaction) = words.Transaction.Of(next);
                var verdict = words.Schemas?[next];
                next++;
                if (error != ErrorCode.None)
                    results.Add(Failed(data.Index, error, null));
                else if (verdict is not null)
                    results.Add(Refused(topic, data, verdict, context));
                else if (Find(topic, data.Index) is { } partition)
                    results.Add(produce.Add(new PartitionRecords(partition, data.Records, transaction)));
                else
                    results.Add(Failed(data.Index, metadata.WhyNotHosted(topic.Name, topic.TopicId, data.Index), null));
            }
        }
        produce.Response.ThrottleTimeMs = quotas.Record(ClientQuotaKeys.ProducerByteRate, context, Bytes(produce.Request));
    }

    private ProduceResponse? Finish(PendingProduce produce)
    {
        clients?.ProduceCompleted(produce.Response, produce.Context);
        if (produce.Request.Acks == Acks.None)
            return AnswerNothing(produce.Response);
        return WithHints(produce.Response, produce.Context);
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

    // With acks=0 nobody reads an error: closing the connection makes the client look at its metadata again.
    private ProduceResponse? AnswerNothing(ProduceResponse response)
    {
        foreach (var topic in response.Responses)
        {
            if (topic.PartitionResponses.Find(static one => one.ErrorCode != ErrorCode.None) is not { } failed)
                continue;
            var name = topic.TopicId == Uuid.Zero
                ? topic.Name
                : replicas.Find(topic.TopicId, failed.Index)?.Id.Topic ?? topic.TopicId.ToString();
            var reason = failed.ErrorMessage ?? failed.ErrorCode.Describe();
            throw new DisconnectException($"produce with acks=0 to {name}-{failed.Index} failed: {reason}");
        }
        return default;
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
}
