using Platform.Client.Network;

namespace Platform.Broker.Tests.Auditing;

/// <summary>A cluster with an authorizer. Its clients are User:ANONYMOUS, who may do whatever no ACL covers.</summary>
public abstract class AuditedCluster : IAsyncLifetime
{
    protected TestCluster Nodes { get; private set; } = null!;

    protected AdminClient Admin { get; private set; } = null!;

    protected virtual string[] Roles => ["broker,controller"];

    protected int Broker => Roles.Length;

    public async Task InitializeAsync()
    {
        Nodes = await TestCluster.StartAsync(Roles, new()
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
            ["offsets.topic.num.partitions"] = "1",
            ["transaction.state.log.num.partitions"] = "1",
        });
        Admin = new(new ClientOptions { BootstrapServers = Nodes.BootstrapServers, ClientId = "tool" });
        await Admin.CreateTopicsAsync([new NewTopic("orders", 2, 1)]).ThrowIfAnyFailed();
    }

    public async Task DisposeAsync()
    {
        await Admin.DisposeAsync();
        await Nodes.DisposeAsync();
    }

    protected Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request)
        where TResponse : class, IResponse, new() =>
        Admin.Cluster.SendAsync(request, Destination.Node(Broker), default, default).AsTask();

    protected Task<DescribeAuditLogResponse> ReadAsync() => SendAsync(new DescribeAuditLogRequest());

    /// <summary>The entries after the creation of "orders", as "operation | resource | details | outcome".</summary>
    protected async Task<List<string>> EntriesAsync() =>
    [
        .. (await ReadAsync()).Entries.Where(entry => entry.Sequence > 0)
            .Select(entry => $"{entry.Operation} | {entry.Resource} | {entry.Details} | {(ErrorCode)entry.Outcome}"),
    ];

    protected static AclBinding Allow(string principal, AclOperation operation, AclResourceType type, string name) =>
        new(type, name, AclPatternType.Literal, principal, AclBinding.Wildcard, operation, AclPermission.Allow);

    protected Task RestrictClusterToAsync(params AclOperation[] operations) => Admin.CreateAclsAsync(
    [
        .. operations.Append(AclOperation.ClusterAction)
            .Select(operation => Allow("User:ANONYMOUS", operation, AclResourceType.Cluster, AclBinding.ClusterName)),
    ]);

    protected Task AlterAsync(ConfigResource resource, params AlterConfig[] configs) =>
        Admin.IncrementalAlterConfigsAsync(
            new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [resource] = configs });
}
