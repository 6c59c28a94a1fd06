using Platform.Broker.Quorum;
using Platform.Broker.Security;
using Platform.Broker.Tests.Security.Authentication;

namespace Platform.Broker.Tests.Security;

/// <summary>Requests that depend on ACLs of the cluster. The client is User:ANONYMOUS, and the topic belongs to User:bob.</summary>
public sealed class ClusterAclTests : IAsyncLifetime
{
    private const string Topic = "orders";
    private TestCluster _cluster = null!;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(["broker,controller"], new()
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
        });
        await using var admin = _cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic(Topic, 1, 1)]).ThrowIfAnyFailed();
        await admin.CreateAclsAsync([Allow("User:bob", AclOperation.All, AclResourceType.Topic, Topic)]);
    }

    public async Task DisposeAsync() => await _cluster.DisposeAsync();

    [Theory]
    [InlineData(AclOperation.All, ErrorCode.None)]
    [InlineData(AclOperation.ClusterAction, ErrorCode.TopicAuthorizationFailed)]
    public async Task Delete_on_the_cluster_covers_every_topic(AclOperation granted, ErrorCode expected)
    {
        await RestrictClusterToAsync(granted);

        var response = await SendAsync(new DeleteTopicsRequest { TopicNames = [Topic], TimeoutMs = 30_000 }, 5);

        Assert.Equal(expected, Assert.Single(response.Responses).ErrorCode);
    }

    [Theory]
    [InlineData(AclOperation.ClusterAction, true)]
    [InlineData(AclOperation.Create, false)]
    public async Task ClusterAction_lets_a_broker_list_offsets(AclOperation granted, bool isAllowed)
    {
        await RestrictClusterToAsync(granted);
        var request = new ListOffsetsRequest { Topics = [new() { Name = Topic, Partitions = [new() { Timestamp = -2 }] }] };

        var offsets = await SendAsync(request, 7);

        Assert.Equal(isAllowed, offsets.Topics[0].Partitions[0].ErrorCode == ErrorCode.None);
    }

    [Theory]
    [InlineData(AclOperation.Describe, ErrorCode.None)]
    [InlineData(AclOperation.ClusterAction, ErrorCode.ClusterAuthorizationFailed)]
    public async Task Each_version_of_DescribeQuorum_requires_Describe(AclOperation granted, ErrorCode expected)
    {
        await RestrictClusterToAsync(granted);

        for (short version = 0; version <= 2; version++)
            Assert.Equal(expected, (await SendAsync(QuorumRequests.Describe(), version)).ErrorCode);
    }

    [Fact]
    public async Task A_follower_needs_no_topic_ACL_to_find_the_end_of_an_epoch()
    {
        await RestrictClusterToAsync(AclOperation.ClusterAction);

        var response = await SendAsync(new OffsetForLeaderEpochRequest { Topics = [new() { Topic = Topic, Partitions = [new()] }] }, 4);

        Assert.NotEqual(ErrorCode.TopicAuthorizationFailed, response.Topics[0].Partitions[0].ErrorCode);
    }

    [Theory]
    [InlineData(0, ErrorCode.None)]
    [InlineData(2, ErrorCode.ClusterAuthorizationFailed)]
    public async Task A_denied_election_fails_as_a_call_where_the_version_allows_it(short version, ErrorCode ofCall)
    {
        await RestrictClusterToAsync(AclOperation.ClusterAction);

        var response = await SendAsync(new ElectLeadersRequest { TopicPartitions = [new() { Topic = Topic, Partitions = [0] }] }, version);

        Assert.Equal(ofCall, response.ErrorCode);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, response.ReplicaElectionResults[0].PartitionResult[0].ErrorCode);
    }

    [Fact]
    public async Task A_denied_reassignment_names_its_partitions()
    {
        await RestrictClusterToAsync(AclOperation.ClusterAction);

        var response = await SendAsync(new AlterPartitionReassignmentsRequest { Topics = [new() { Name = Topic, Partitions = [new()] }] }, 0);

        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, response.ErrorCode);
        Assert.Equal(ErrorCode.ClusterAuthorizationFailed, Assert.Single(Assert.Single(response.Responses).Partitions).ErrorCode);
    }

    [Fact]
    public void Only_a_controller_requires_Alter_for_DescribeCluster()
    {
        Assert.Equal([Needed.Cluster(AclOperation.Alter)], Assert.Single(ApiAccess.OnController(ApiKey.DescribeCluster))(new DescribeClusterRequest()));
        Assert.Empty(ApiAccess.Of(ApiKey.DescribeCluster));
    }

    private async Task RestrictClusterToAsync(AclOperation operation)
    {
        await using var admin = _cluster.Admin();
        await admin.CreateAclsAsync([Allow("User:ANONYMOUS", operation, AclResourceType.Cluster, AclBinding.ClusterName)]);
    }

    private async Task<TResponse> SendAsync<TResponse>(IRequest<TResponse> request, short version)
        where TResponse : class, IResponse, new()
    {
        using var client = new WireClient(await WireClient.ConnectAsync(new Uri($"tcp://{_cluster.BootstrapServers}").Port));
        return await client.AskAsync(request, version);
    }

    private static AclBinding Allow(string principal, AclOperation operation, AclResourceType type, string name) =>
        new(type, name, AclPatternType.Literal, principal, AclBinding.Wildcard, operation, AclPermission.Allow);
}
