using Platform.Broker;

namespace Platform.Tests.Recovery;

/// <summary>platform.config.change.check.enable on a single node.</summary>
public sealed class ConfigChangeCheckTests
{
    private const string Check = "platform.config.change.check.enable";
    private const string Protocols = "listener.security.protocol.map=PLAINTEXT:PLAINTEXT,CONTROLLER:PLAINTEXT";

    [Fact]
    public async Task Changed_voters_or_protocols_are_rejected_until_the_node_has_started_without_the_check()
    {
        await using var nodes = new TestNodes(TestNode.Combined) { ExtraConfigs = $"{Check}=true\n{Protocols},A:SSL" };
        await nodes.FormatAndStartAsync(isStatic: true);

        var protocols = await Assert.ThrowsAsync<BrokerStartException>(() => RestartAsync(true, "A:SASL_SSL"));
        await RestartAsync(true, "A:SSL");
        nodes[1].Move();
        var voters = await Assert.ThrowsAsync<BrokerStartException>(() => RestartAsync(true, "A:SSL"));
        await RestartAsync(false, "A:SSL");
        await RestartAsync(true, "A:SSL");

        Assert.StartsWith("listener.security.protocol.map has changed from", protocols.Message);
        Assert.StartsWith("controller.quorum.voters has changed from '1@127.0.0.1:", voters.Message);

        async Task RestartAsync(bool isChecked, string protocol)
        {
            await nodes[1].StopAsync();
            nodes.ExtraConfigs = $"{Check}={isChecked}\n{Protocols},{protocol}";
            nodes.Configure(isStatic: true);
            await nodes[1].StartAsync();
        }
    }
}
