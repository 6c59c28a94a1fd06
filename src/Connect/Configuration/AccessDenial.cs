using Platform.Operations.Services;

namespace Platform.Connect.Configuration;

/// <summary>Turns a broker's authorization error into the ACL that is missing.</summary>
internal static class AccessDenial
{
    public static bool IsDenied(this KafkaException error) => error.Code is ErrorCode.TopicAuthorizationFailed or ErrorCode.GroupAuthorizationFailed
        or ErrorCode.TransactionalIdAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed;

    /// <param name="error">The broker's error.</param>
    /// <param name="client">The client that got it.</param>
    /// <param name="permission">The operation and resource, such as <c>Read on the topic 'orders'</c>.</param>
    public static ConnectException Explain(KafkaException error, ClientOptions client, string permission) =>
        new(MissingAcl.Describe(client, permission), error);
}
