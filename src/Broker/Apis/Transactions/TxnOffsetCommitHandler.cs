using Platform.Broker.Apis.Groups;
using Platform.Broker.Coordination;
using Platform.Broker.Network;
using Platform.Cluster.Coordination;
using Platform.Storage;

namespace Platform.Broker.Apis.Transactions;

/// <summary>TxnOffsetCommit (key 28): offsets of a group that count once a transaction is committed.</summary>
/// <remarks>v3 members and generations (KIP-447) · v4 abortable errors · v5 the group joins the transaction by this
/// request (KIP-890) · v6 topic ids (KIP-1319).</remarks>
internal sealed class TxnOffsetCommitHandler(
    GroupCoordinator groups, TransactionVerifier verifier, Func<MetadataImage> image, Func<bool> verificationEnabled)
    : IApiHandler<TxnOffsetCommitRequest, TxnOffsetCommitResponse>
{
    private const short AbortableVersion = 4;
    private const short ImplicitVersion = 5;
    private const short TopicIdVersion = 6;

    public async ValueTask<TxnOffsetCommitResponse?> HandleAsync(TxnOffsetCommitRequest request, RequestContext context)
    {
        if (request.GroupId.Length == 0)
            return request.ToError(ErrorCode.InvalidGroupId, "");
        var asked = request.Topics;
        var answers = asked.ConvertAll(topic => TakeOutUnknown(topic, context.ApiVersion));
        request.Topics = asked.FindAll(static topic => topic.Partitions.Count > 0);
        if (request.Topics.Count == 0)
            return new() { Topics = answers };
        // The coordinator answers in the order of the request.
        var known = new Queue<TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic>(
            (await CommitAsync(request, context)).Topics);
        for (var i = 0; i < asked.Count; i++)
            if (asked[i].Partitions.Count > 0)
                answers[i].Partitions.AddRange(known.Dequeue().Partitions);
        return new() { Topics = answers };
    }

    private async ValueTask<TxnOffsetCommitResponse> CommitAsync(TxnOffsetCommitRequest request, RequestContext context)
    {
        var implicitly = context.ApiVersion >= ImplicitVersion;
        var guard = implicitly || verificationEnabled()
            ? await groups.StartVerificationAsync(request.GroupId, request.ProducerId, request.ProducerEpoch)
            : VerificationGuard.NotAsked;
        if (guard is not null && guard != VerificationGuard.NotAsked
            && await VerifyAsync(request, implicitly) is var error && error != ErrorCode.None)
            return request.ToError(InWordsOf(context.ApiVersion, error), null);
        return await groups.CommitTransactionalOffsetsAsync(
            request, GroupClient.Of(context), new TransactionAppend(guard));
    }

    private async ValueTask<ErrorCode> VerifyAsync(TxnOffsetCommitRequest request, bool add)
    {
        var partition = new TopicPartition(GroupCoordinator.Topic, groups.PartitionFor(request.GroupId));
        var words = await verifier.AskAsync(
            request.TransactionalId, new ProducerIdAndEpoch(request.ProducerId, request.ProducerEpoch), [partition], add);
        return words[0];
    }

    // What a client of this API knows how to handle; coordinators in trouble look like its own being in trouble. The unknown
    // topic would be that of the offsets, of which the transaction coordinator has yet to hear.
    private static ErrorCode InWordsOf(short version, ErrorCode error) => error switch
    {
        ErrorCode.ProducerFenced => ErrorCode.InvalidProducerEpoch,
        ErrorCode.TransactionAbortable when version < AbortableVersion => ErrorCode.InvalidTxnState,
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorNotAvailable or ErrorCode.UnknownTopicOrPartition =>
            ErrorCode.CoordinatorLoadInProgress,
        _ => error,
    };

    private TxnOffsetCommitResponse.TxnOffsetCommitResponseTopic TakeOutUnknown(TxnOffsetCommitRequest.TxnOffsetCommitRequestTopic topic, short version)
    {
        var found = new CommittedTopic(image().Topics, topic.Name, topic.TopicId, version >= TopicIdVersion);
        (topic.Name, topic.TopicId) = (found.Name, found.Id);
        (topic.Partitions, var unknown) = found.Split(topic.Partitions, static partition => partition.PartitionIndex);
        return new TxnOffsetCommitRequest { Topics = [new() { Name = topic.Name, TopicId = topic.TopicId, Partitions = unknown }] }
            .ToError(found.Error, null).Topics[0];
    }
}
