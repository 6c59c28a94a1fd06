using Platform.Broker.Apis.Data;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Broker.Sharing;
using Platform.Cluster.Quotas;
using Platform.Cluster.Sharing;
using Answer = Platform.Protocol.Messages.ShareFetchResponse.PartitionData;

namespace Platform.Broker.Apis.Sharing;

/// <summary>ShareFetch (key 78): a member of a share group says what became of its records, and gets others (KIP-932).</summary>
/// <remarks>v2 renewed locks, and a strict limit of records.</remarks>
internal sealed class ShareFetchHandler(
    SharePartitions shares, ShareAcknowledgements acknowledgements, ShareFetcher fetcher, LeaderHints hints,
    BrokerTopicMetrics metrics, ClientQuotaManager quotas, int mostBytes, TopicClientTracker? clients)
    : IApiHandler<ShareFetchRequest, ShareFetchResponse>
{
    public async ValueTask<ShareFetchResponse?> HandleAsync(ShareFetchRequest request, RequestContext context)
    {
        if (request is not { GroupId.Length: > 0, MemberId.Length: > 0 })
            return request.ToError(ErrorCode.InvalidRequest, "GroupId and MemberId must be set.");
        var error = shares.Sessions.Begin(request.GroupId, request.MemberId, request.ShareSessionEpoch, context.Aborted, out var session);
        if (error != ErrorCode.None)
            return request.ToError(error, error.Describe());
        Choose(session!, request);

        var answers = new OrderedDictionary<(Uuid, int), Answer>();
        var told = request.Topics.SelectMany(static topic => topic.Partitions.Where(static partition => partition.AcknowledgementBatches.Count > 0)
            .Select(partition => (topic.TopicId, partition.PartitionIndex, partition.AcknowledgementBatches.ConvertAll(static batch =>
                new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)))));
        foreach (var verdict in await acknowledgements.TakeAsync(session!, request.IsRenewAck, told, context))
        {
            var answer = AnswerFor(answers, verdict.TopicId, verdict.Partition);
            (answer.AcknowledgeErrorCode, answer.AcknowledgeErrorMessage) = (verdict.Error, verdict.Message);
        }
        if (request.ShareSessionEpoch == ShareSessions.Closes)
            await shares.Sessions.CloseAsync(session!);
        else if (!request.IsRenewAck && request.MaxRecords > 0)
        {
            var fetched = await fetcher.FetchAsync(session!, request, MostBytes(request, context), context);
            clients?.ShareFetched(session!, fetched, context);
            foreach (var read in fetched)
                Show(AnswerFor(answers, read.TopicId, read.Partition), read);
        }
        return Respond(answers, session!, context);
    }

    private int MostBytes(ShareFetchRequest request, RequestContext context) =>
        Math.Min(Math.Min(request.MaxBytes, mostBytes), quotas.MaxFetchBytes(context));

    // Partitions that are named again only bring acknowledgements.
    private static void Choose(ShareSession session, ShareFetchRequest request)
    {
        foreach (var key in request.ForgottenTopicsData.SelectMany(static topic => topic.Partitions.Select(partition => (topic.TopicId, partition))))
            session.Partitions.Remove(key);
        if (request.ShareSessionEpoch != ShareSessions.Closes)
            session.Partitions.AddRange(request.Topics
                .SelectMany(static topic => topic.Partitions.Select(partition => (topic.TopicId, partition.PartitionIndex))).Except(session.Partitions));
    }

    private static Answer AnswerFor(OrderedDictionary<(Uuid, int), Answer> answers, Uuid topicId, int partition)
    {
        if (!answers.TryGetValue((topicId, partition), out var answer))
            answers.Add((topicId, partition), answer = new() { PartitionIndex = partition, Records = RecordsData.Empty });
        return answer;
    }

    private void Show(Answer answer, in SharedFetch read)
    {
        answer.ErrorCode = read.Got.Error;
        answer.Records = new RecordsData(read.Got.Records);
        answer.AcquiredRecords = [.. read.Got.Acquired.Select(static run => new ShareFetchResponse.AcquiredRecords
        {
            FirstOffset = run.First,
            LastOffset = run.Last,
            DeliveryCount = run.Deliveries,
        })];
        if (read.Topic is not null)
            metrics.Fetched(read.Topic, read.Got.Records.Length);
    }

    private ShareFetchResponse Respond(OrderedDictionary<(Uuid TopicId, int Partition), Answer> answers, ShareSession session, RequestContext context)
    {
        var leaders = new List<LeaderHint>();
        foreach (var ((topicId, partition), answer) in answers)
        {
            if ((LeaderHints.Explains(answer.ErrorCode) || LeaderHints.Explains(answer.AcknowledgeErrorCode))
                && hints.Find("", topicId, partition, context.ListenerName) is { } hint)
            {
                answer.CurrentLeader = new() { LeaderId = hint.LeaderId, LeaderEpoch = hint.LeaderEpoch };
                leaders.Add(hint);
            }
        }
        return new()
        {
            ThrottleTimeMs = quotas.Record(ClientQuotaKeys.ConsumerByteRate, context, answers.Values.Sum(static answer => answer.Records.SizeInBytes)),
            AcquisitionLockTimeoutMs = shares.SettingsOf(session.GroupId).Limits.LockMs,
            Responses = [.. answers.GroupBy(static one => one.Key.TopicId, static one => one.Value).Select(static topic =>
                new ShareFetchResponse.ShareFetchableTopicResponse { TopicId = topic.Key, Partitions = [.. topic] })],
            NodeEndpoints = [.. LeaderHints.Reachable(leaders).Select(static hint =>
                new ShareFetchResponse.NodeEndpoint { NodeId = hint.LeaderId, Host = hint.EndPoint!.Host, Port = hint.EndPoint.Port, Rack = hint.Rack })],
        };
    }
}
