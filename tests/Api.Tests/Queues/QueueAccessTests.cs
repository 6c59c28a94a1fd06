using Platform.Api.Queues;
using Platform.Api.Tests.Callers;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Operations.Monitoring;

namespace Platform.Api.Tests.Queues;

/// <summary>The proxy's own principal may not read any queue's topic.</summary>
public sealed class QueueAccessTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>
{
    [Fact]
    public async Task A_worker_needs_Read_on_the_topic_and_the_group_and_can_change_nothing_else()
    {
        var owner = await CreateAsync("hers-jobs");
        await ProduceAsync(owner, 1, 2);
        var worker = new TestQueue(owner.Name, cluster.Rest(SecuredCluster.Bobs));
        var stolen = new AcknowledgeRequest([(await owner.ReceiveOneAsync()).Receipt]);

        foreach (var resource in (AclResourceType[])[AclResourceType.Group, AclResourceType.Topic])
        {
            Assert.Equal(403, (await worker.CallAsync(HttpMethod.Post, "/messages:receive", "{}")).Status);
            Assert.Equal(403, (await worker.CallAsync(HttpMethod.Post, "/messages:acknowledge", stolen)).Status);
            var listed = await cluster.Rest(SecuredCluster.Bobs).CallAsync(HttpMethod.Get, "/v3/queues");
            Assert.Empty(listed.Body.GetProperty("data").EnumerateArray());
            await cluster.Admin.CreateAclsAsync([Acl("bob", AclOperation.Read, resource, owner.Name)]);
            cluster.Time.Advance(Security.CallerRights.Memory);
        }

        await worker.SettleAllAsync("reject", await worker.ReceiveOneAsync());
        await owner.UntilDeadLettersAsync(1);
        Assert.Equal(403, (await worker.CallAsync(HttpMethod.Get, "/dead-letters")).Status);
        Assert.Equal(403, (await worker.CallAsync(HttpMethod.Put, "", new PutQueueRequest(owner.Name))).Status);
        Assert.Equal(403, (await worker.CallAsync(HttpMethod.Delete, "/webhook")).Status);
        Assert.Equal(403, (await worker.CallAsync(HttpMethod.Delete, "")).Status);
        await owner.RedriveAsync(new(All: true));
        Assert.Equal(2, TestQueue.NumberOf(await worker.ReceiveOneAsync()));
    }

    [Fact]
    public async Task Deleting_the_topic_does_not_let_a_caller_without_Read_receive()
    {
        var owner = await CreateAsync("hers-gone");
        await ProduceAsync(owner, 1);
        await owner.SettleAllAsync("reject", await owner.ReceiveOneAsync());
        await owner.UntilDeadLettersAsync(1);
        await owner.RedriveAsync(new(All: true));
        await cluster.Admin.CreateAclsAsync(
        [
            Acl("bob", AclOperation.Read, AclResourceType.Group, owner.Name),
            Acl("bob", AclOperation.Describe, AclResourceType.Topic, owner.Name),
        ]);

        await cluster.Admin.DeleteTopicsAsync([owner.Name]).ThrowIfAnyFailed();

        var other = new TestQueue(owner.Name, cluster.Rest(SecuredCluster.Bobs));
        Assert.Equal(404, (await other.CallAsync(HttpMethod.Post, "/messages:receive", "{}")).Status);
        Assert.Equal(204, (await owner.CallAsync(HttpMethod.Delete, "")).Status);
    }

    [Theory]
    [InlineData("password")]
    [InlineData("token")]
    public async Task A_webhook_stops_while_its_creator_may_not_read(string login)
    {
        await using var endpoint = await TestEndpoint.StartAsync();
        var name = (await CreateAsync($"hers-{login}")).Name;
        var creator = cluster.Rest(SecuredCluster.Alices);
        if (login == "token")
            creator.DefaultRequestHeaders.Authorization = new("Bearer", cluster.Tokens.Issue("alice"));
        await new TestQueue(name, creator).PutWebhookAsync(new(endpoint.Url));
        var queue = new TestQueue(name, cluster.Rest(SecuredCluster.Admins));
        await ProduceAsync(queue, 1);
        await endpoint.UntilAcceptedAsync([1]);

        await cluster.Admin.CreateAclsAsync(
            [Acl("alice", AclOperation.Read, AclResourceType.Topic, name) with { Permission = AclPermission.Deny }]);
        await queue.UntilWebhookIsAsync(WebhookStates.Unauthorized);
        await ProduceAsync(queue, 2);

        Assert.Equal(1, (await queue.DescribeAsync()).Status.Backlog);
        Assert.Single(endpoint.Requests);
        await cluster.Admin.DeleteAclsAsync([new AclBindingFilter { Permission = AclPermission.Deny }]);
        await endpoint.UntilAcceptedAsync([1, 2]);
    }

    private static AclBinding Acl(string user, AclOperation operation, AclResourceType resource, string prefix) =>
        new(resource, prefix, AclPatternType.Prefixed, $"User:{user}", AclBinding.Wildcard, operation, AclPermission.Allow);

    private async Task<TestQueue> CreateAsync(string name)
    {
        await cluster.Admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]).ThrowIfAnyFailed();
        await cluster.Admin.CreateAclsAsync(
        [
            Acl("api", AclOperation.Read, AclResourceType.Topic, "dlq."),
            Acl("api", AclOperation.Write, AclResourceType.Topic, "dlq."),
            .. new[] { AclOperation.Create, AclOperation.Write, AclOperation.Read }
                .Select(operation => Acl("alice", operation, AclResourceType.Topic, "dlq.hers")),
        ]);
        var queue = new TestQueue(name, cluster.Rest(SecuredCluster.Alices));
        await queue.PutAsync(new(name));
        return queue;
    }

    private async Task ProduceAsync(TestQueue queue, params int[] numbers)
    {
        await using var producer = new KafkaProducer(ProducerOptions.From(cluster.Admin.Cluster.Options));
        foreach (var number in numbers)
            await producer.SendAsync(new ProducerRecord(queue.Name, Encoding.UTF8.GetBytes($"{number}")));
    }
}
