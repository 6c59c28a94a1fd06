namespace Platform.Broker.Tests.Security;

public sealed class NodeAclTests
{
    // An undelete fails unless the broker can catch up with the metadata, as retention and share groups also must.
    [Fact]
    public async Task A_broker_catches_up_with_the_controller_without_Describe_on_the_cluster()
    {
        await using var cluster = await TestCluster.StartAsync(["controller", "broker"], new()
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["allow.everyone.if.no.acl.found"] = "true",
        });
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 1, 1)]).ThrowIfAnyFailed();
        await admin.DeleteTopicsAsync(["orders"]).ThrowIfAnyFailed();
        var deleted = Assert.Single((await admin.ListDeletedTopicsAsync()).Topics);
        await admin.CreateAclsAsync([new AclBinding(
            AclResourceType.Cluster, AclBinding.ClusterName, AclPatternType.Literal, "User:ANONYMOUS",
            AclBinding.Wildcard, AclOperation.ClusterAction, AclPermission.Allow)]);

        await admin.UndeleteTopicAsync(deleted.Id, "orders");

        Assert.Contains(await admin.ListTopicsAsync(), static topic => topic.Name == "orders");
    }
}
