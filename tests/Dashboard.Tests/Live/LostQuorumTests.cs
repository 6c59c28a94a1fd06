using Microsoft.Extensions.Logging.Abstractions;

namespace Platform.Dashboard.Tests.Live;

[Trait("Suite", "Slow")]
public sealed class LostQuorumTests
{
    [Fact]
    public async Task A_lost_quorum_is_reported_as_such_while_the_brokers_still_respond()
    {
        await using var nodes = await TestCluster.StartAsync(["controller", "broker"], []);
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = nodes.BootstrapServers });
        await using var controller = new ControllerClient(admin);
        using var monitor = new ClusterMonitor(new KafkaClusterSource(admin, controller), new DashboardOptions(), NullLogger<ClusterMonitor>.Instance);
        await monitor.SampleAsync(default);

        await nodes.KillAsync(1);
        for (var sample = 0; sample < 3; sample++)
            await monitor.SampleAsync(default);

        Assert.StartsWith("No controller is active", monitor.Current.Verdict.Sentence, StringComparison.Ordinal);
    }
}
