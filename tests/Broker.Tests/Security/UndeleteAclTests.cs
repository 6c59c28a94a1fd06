namespace Platform.Broker.Tests.Security;

/// <summary>The client is User:ANONYMOUS. The topic "orders" is deleted, and then the client loses its rights on it and on the name "restored".</summary>
public sealed class UndeleteAclTests : IAsyncLifetime
{
    private TestCluster _cluster = null!;
    private AdminClient _admin = null!;
    private Uuid _id;

    public async Task InitializeAsync()
    {
        _cluster = await TestCluster.StartAsync(["broker,controller"], new()
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
        });
        _admin = _cluster.Admin();
        await _admin.CreateTopicsAsync([new NewTopic("orders", 1, 1)]).ThrowIfAnyFailed();
        await _admin.DeleteTopicsAsync(["orders"]).ThrowIfAnyFailed();
        _id = Assert.Single((await _admin.ListDeletedTopicsAsync()).Topics).Id;
        await AllowAsync(AclOperation.Alter, AclBinding.ClusterName, AclResourceType.Cluster);
        await AllowAsync(AclOperation.All, "orders", principal: "User:bob");
        await AllowAsync(AclOperation.All, "restored", principal: "User:bob");
    }

    public async Task DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task Undelete_needs_Delete_on_the_old_name_and_Create_on_the_new_one()
    {
        Assert.Contains("Delete on the deleted topic", await DenialAsync(_admin.UndeleteTopicAsync(_id, "restored")));
        await AllowAsync(AclOperation.Delete, "orders");
        Assert.Contains("Create on topic restored", await DenialAsync(_admin.UndeleteTopicAsync(_id, "restored")));
        await AllowAsync(AclOperation.Create, "restored");
        Assert.Contains("Delete on topic restored", await DenialAsync(_admin.UndeleteTopicAsync(_id, "restored", new() { Replace = true })));

        Assert.NotEqual(Uuid.Zero, await _admin.UndeleteTopicAsync(_id, "restored"));
    }

    [Fact]
    public async Task Listing_needs_Describe_and_a_purge_needs_Delete()
    {
        Assert.Empty((await _admin.ListDeletedTopicsAsync()).Topics);
        await AllowAsync(AclOperation.Describe, "orders");
        Assert.Single((await _admin.ListDeletedTopicsAsync()).Topics);
        await DenialAsync(_admin.PurgeDeletedTopicAsync(_id));

        await AllowAsync(AclOperation.Delete, "orders");
        await _admin.PurgeDeletedTopicAsync(_id);

        Assert.Empty((await _admin.ListDeletedTopicsAsync()).Topics);
    }

    private static async Task<string> DenialAsync(Task call)
    {
        var error = await Assert.ThrowsAsync<KafkaException>(() => call);
        Assert.Equal(ErrorCode.TopicAuthorizationFailed, error.Code);
        return error.Message;
    }

    private Task AllowAsync(AclOperation operation, string name, AclResourceType type = AclResourceType.Topic, string principal = "User:ANONYMOUS") =>
        _admin.CreateAclsAsync([new AclBinding(type, name, AclPatternType.Literal, principal, AclBinding.Wildcard, operation, AclPermission.Allow)]);
}
