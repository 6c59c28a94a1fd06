using Platform.Cluster.Sharing.State;

namespace Platform.Broker.Coordination;

/// <summary>How an error looks that is about the state of one share partition.</summary>
internal static class ShareStateErrors
{
    public static TResponse Of<TResponse>(IRequest<TResponse> request, ShareKey key, ErrorCode error)
        where TResponse : class, IResponse, new() => (TResponse)Of((IRequest)request, key, error);

    /// <summary>What members of share groups are told, who know nothing of share coordinators.</summary>
    public static ErrorCode ForMember(ErrorCode error) => error switch
    {
        ErrorCode.NotCoordinator or ErrorCode.CoordinatorLoadInProgress => ErrorCode.CoordinatorNotAvailable,
        // Another leader, or an operator, has set the state anew: it is to be read again.
        ErrorCode.FencedLeaderEpoch or ErrorCode.FencedStateEpoch => ErrorCode.NotLeaderOrFollower,
        _ => error,
    };

    private static IResponse Of(IRequest request, ShareKey key, ErrorCode error) => request switch
    {
        InitializeShareGroupStateRequest => new InitializeShareGroupStateResponse
        {
            Results = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, ErrorCode = error }] }],
        },
        ReadShareGroupStateRequest => new ReadShareGroupStateResponse
        {
            Results = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, ErrorCode = error }] }],
        },
        WriteShareGroupStateRequest => new WriteShareGroupStateResponse
        {
            Results = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, ErrorCode = error }] }],
        },
        DeleteShareGroupStateRequest => new DeleteShareGroupStateResponse
        {
            Results = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, ErrorCode = error }] }],
        },
        ReadShareGroupStateSummaryRequest => new ReadShareGroupStateSummaryResponse
        {
            Results = [new() { TopicId = key.TopicId, Partitions = [new() { Partition = key.Partition, ErrorCode = error }] }],
        },
        _ => throw new NotSupportedException($"{request.ApiKey} is not a share state request"),
    };
}
