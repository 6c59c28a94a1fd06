using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Sql.Engine;

/// <summary>The sender of a request, with clients that are authenticated as that principal.</summary>
/// <param name="Admin">The caller's admin client.</param>
/// <param name="Name">Null if the server has no authentication.</param>
internal sealed record SqlCaller(AdminClient Admin, string? Name)
{
    /// <summary>The caller as ACLs name it, for error messages.</summary>
    public string? Principal { get; init; }

    public ClientOptions Client => Admin.Cluster.Options;

    public async Task<bool> MayAsync(AclOperation operation, IEnumerable<string> topics, CancellationToken cancellation) =>
        await FirstDeniedAsync(operation, topics, cancellation) is null;

    public async Task RequireAsync(AclOperation operation, IEnumerable<string> topics, CancellationToken cancellation)
    {
        if (await FirstDeniedAsync(operation, topics, cancellation) is { } topic)
            throw new SqlServiceException(
                SqlErrorCodes.Forbidden, $"{Principal} lacks the {operation.ToString().ToUpperInvariant()} permission on the topic '{topic}'.");
    }

    // A topic that does not exist has no data to protect, and a query that uses it could otherwise never be terminated.
    private async Task<string?> FirstDeniedAsync(AclOperation operation, IEnumerable<string> topics, CancellationToken cancellation)
    {
        var names = topics.Distinct().ToList();
        if (Name is null || names.Count == 0)
            return null;
        var allowed = await Admin.AuthorizedOperationsAsync(names, cancellation);
        names.RemoveAll(topic => allowed.GetValueOrDefault(topic, []).Contains(operation));
        if (names.Count == 0)
            return null;
        var described = await Admin.DescribeTopicsAsync(names, cancellation);
        return described.FirstOrDefault(static topic => topic.Error != ErrorCode.UnknownTopicOrPartition)?.Name;
    }
}
