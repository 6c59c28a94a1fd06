using Platform.Broker.Apis.Data;
using Platform.Broker.Network;
using Platform.Broker.Sharing;
using Platform.Cluster.Sharing;

namespace Platform.Broker.Apis.Sharing;

/// <summary>ShareAcknowledge (key 79): a member of a share group says what became of its records (KIP-932).</summary>
/// <remarks>v2 renewed locks.</remarks>
internal sealed class ShareAcknowledgeHandler(SharePartitions shares, ShareAcknowledgements acknowledgements, LeaderHints hints)
    : IApiHandler<ShareAcknowledgeRequest, ShareAcknowledgeResponse>
{
    public async ValueTask<ShareAcknowledgeResponse?> HandleAsync(ShareAcknowledgeRequest request, RequestContext context)
    {
        if (request is not { GroupId.Length: > 0, MemberId.Length: > 0 })
            return request.ToError(ErrorCode.InvalidRequest, "GroupId and MemberId must be set.");
        if (request.ShareSessionEpoch == ShareSessions.Opens)
            return request.ToError(ErrorCode.InvalidShareSessionEpoch, "Only a ShareFetch request can open a share session.");
        var error = shares.Sessions.Begin(request.GroupId, request.MemberId, request.ShareSessionEpoch, context.Aborted, out var session);
        if (error != ErrorCode.None)
            return request.ToError(error, error.Describe());
        var told = request.Topics.SelectMany(static topic => topic.Partitions.Select(partition => (topic.TopicId, partition.PartitionIndex,
            partition.AcknowledgementBatches.ConvertAll(static batch => new Acknowledgement(batch.FirstOffset, batch.LastOffset, batch.AcknowledgeTypes)))));
        var verdicts = await acknowledgements.TakeAsync(session!, request.IsRenewAck, told, context);
        if (request.ShareSessionEpoch == ShareSessions.Closes)
            await shares.Sessions.CloseAsync(session!);
        var leaders = new List<LeaderHint>();
        return new()
        {
            AcquisitionLockTimeoutMs = shares.SettingsOf(request.GroupId).Limits.LockMs,
            Responses = [.. verdicts.GroupBy(static verdict => verdict.TopicId).Select(topic => new ShareAcknowledgeResponse.ShareAcknowledgeTopicResponse
            {
                TopicId = topic.Key,
                Partitions = [.. topic.Select(verdict => Answer(verdict, context, leaders))],
            })],
            NodeEndpoints = [.. LeaderHints.Reachable(leaders).Select(static hint =>
                new ShareAcknowledgeResponse.NodeEndpoint { NodeId = hint.LeaderId, Host = hint.EndPoint!.Host, Port = hint.EndPoint.Port, Rack = hint.Rack })],
        };
    }

    private ShareAcknowledgeResponse.PartitionData Answer(PartitionVerdict verdict, RequestContext context, List<LeaderHint> leaders)
    {
        var answer = new ShareAcknowledgeResponse.PartitionData
        {
            PartitionIndex = verdict.Partition,
            ErrorCode = verdict.Error,
            ErrorMessage = verdict.Message,
        };
        if (LeaderHints.Explains(verdict.Error) && hints.Find("", verdict.TopicId, verdict.Partition, context.ListenerName) is { } leader)
        {
            answer.CurrentLeader = new() { LeaderId = leader.LeaderId, LeaderEpoch = leader.LeaderEpoch };
            leaders.Add(leader);
        }
        return answer;
    }
}
