using Platform.Api.Http;
using Platform.Client;
using Platform.Operations.Admin;

namespace Platform.Api.Kafka;

/// <summary>Translates what the Kafka client reports into HTTP problems, with the codes of the REST proxy.</summary>
internal static class KafkaProblems
{
    /// <summary>
    /// The problem that stands for <paramref name="error"/>, or null when it did not come from Kafka.
    /// </summary>
    public static ProblemException? Explain(Exception error) => error switch
    {
        KafkaException kafka => new ProblemException(CodeOf(kafka.Code), kafka.Message),
        OperationException rejected => new ProblemException(StatusOf(rejected.Reason), rejected.Message),
        TimeoutException => new ProblemException(50003, $"The cluster did not respond in time: {error.Message}"),
        _ => null,
    };

    /// <summary>The REST proxy's code for a code of the protocol.</summary>
    public static int CodeOf(ErrorCode code) => code switch
    {
        ErrorCode.UnknownTopicOrPartition or ErrorCode.UnknownTopicId => 40403,
        ErrorCode.GroupIdNotFound => 40405,
        ErrorCode.NoReassignmentInProgress or ErrorCode.ResourceNotFound or ErrorCode.TransactionalIdNotFound
            or ErrorCode.BrokerIdNotRegistered => StatusCodes.Status404NotFound,
        ErrorCode.NonEmptyGroup or ErrorCode.GroupSubscribedToTopic => StatusCodes.Status409Conflict,
        ErrorCode.PreferredLeaderNotAvailable or ErrorCode.EligibleLeadersNotAvailable => StatusCodes.Status409Conflict,
        ErrorCode.VoterNotFound or ErrorCode.ControllerIdNotRegistered or ErrorCode.LogDirNotFound
            or ErrorCode.DelegationTokenNotFound => StatusCodes.Status404NotFound,
        ErrorCode.DuplicateVoter or ErrorCode.DelegationTokenExpired => StatusCodes.Status409Conflict,
        ErrorCode.UnacceptableCredential or ErrorCode.InvalidUpdateVersion or ErrorCode.FeatureUpdateFailed
            or ErrorCode.DelegationTokenAuthDisabled or ErrorCode.InvalidPrincipalType => 40002,
        ErrorCode.DelegationTokenAuthorizationFailed or ErrorCode.DelegationTokenOwnerMismatch
            or ErrorCode.DelegationTokenRequestNotAllowed => 40301,
        ErrorCode.SaslAuthenticationFailed => 40101,
        ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed
            or ErrorCode.TransactionalIdAuthorizationFailed => 40301,
        ErrorCode.MessageTooLarge or ErrorCode.RecordListTooLarge => StatusCodes.Status413PayloadTooLarge,
        ErrorCode.ThrottlingQuotaExceeded => 42901,
        ErrorCode.BrokerNotAvailable => 50302,
        ErrorCode.TopicAlreadyExists or ErrorCode.InvalidTopicException or ErrorCode.InvalidPartitions
            or ErrorCode.InvalidReplicationFactor or ErrorCode.InvalidReplicaAssignment or ErrorCode.InvalidConfig
            or ErrorCode.InvalidRequest or ErrorCode.PolicyViolation or ErrorCode.UnsupportedVersion
            or ErrorCode.InvalidGroupId or ErrorCode.OffsetOutOfRange or ErrorCode.OffsetMetadataTooLarge
            or ErrorCode.InvalidTimestamp or ErrorCode.InvalidRecord or ErrorCode.TopicDeletionDisabled or ErrorCode.SecurityDisabled => 40002,
        _ => code.IsRetriable() ? 50003 : 50002,
    };

    private static int StatusOf(Rejection reason) => reason switch
    {
        Rejection.NotFound => StatusCodes.Status404NotFound,
        Rejection.Conflict => StatusCodes.Status409Conflict,
        _ => StatusCodes.Status422UnprocessableEntity,
    };
}
