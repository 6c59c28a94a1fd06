using Platform.Broker.Tests.Security.Authentication;

namespace Platform.Broker.Tests.Auditing;

public sealed class DedicatedControllerAuditTests : AuditedCluster
{
    protected override string[] Roles => ["controller", "broker"];

    [Fact]
    public async Task A_forwarded_request_is_recorded_once_by_the_broker_that_received_it()
    {
        var broker = await ReadAsync();
        var controller = await SendAsync(new DescribeAuditLogRequest { FromController = true });

        Assert.Equal("tool", Assert.Single(broker.Entries).ClientId);
        Assert.Equal((1, 1), (broker.ControllerId, controller.NodeId));
        Assert.Empty(controller.Entries);
    }

    [Fact]
    public async Task A_request_to_the_controller_listener_can_be_read_through_a_broker()
    {
        using var client = new WireClient(await WireClient.ConnectAsync(Nodes.Controllers.Find(1)!.Value.Port));
        await client.AskAsync(new DeleteTopicsRequest { TopicNames = ["orders"], TimeoutMs = 30_000 }, 5);

        var entry = Assert.Single((await SendAsync(new DescribeAuditLogRequest { FromController = true })).Entries);

        Assert.Equal(("delete the topic", "orders"), (entry.Operation, entry.Resource));
    }
}
