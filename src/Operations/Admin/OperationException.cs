namespace Platform.Operations.Admin;

/// <summary>Why an operation was rejected. Each front end derives its exit code or HTTP status from it.</summary>
internal enum Rejection
{
    /// <summary>The input cannot be valid in any cluster, or not for this resource.</summary>
    Invalid,

    /// <summary>The input names something that does not exist.</summary>
    NotFound,

    /// <summary>The same input can succeed after the cluster has changed.</summary>
    Conflict,
}

/// <summary>
/// An operation was rejected before its first change. The errors of brokers are a <see cref="KafkaException"/>.
/// </summary>
internal sealed class OperationException(Rejection reason, string message) : Exception(message)
{
    public Rejection Reason => reason;

    public static OperationException Invalid(string message) => new(Rejection.Invalid, message);
}
