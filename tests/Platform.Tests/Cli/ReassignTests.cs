using Platform.Client;
using Platform.Client.Admin;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

[Trait("Suite", "Slow")]
public sealed class ReassignTests
{
    [Fact]
    public async Task A_partition_is_reassigned_unless_that_would_remove_the_throttle_of_an_operator()
    {
        await using var cluster = await TestCluster.StartBrokersAsync(2);
        await using var admin = cluster.Admin();
        var onOne = new Dictionary<int, IReadOnlyList<int>> { [0] = [1] };
        await admin.CreateTopicsAsync([new NewTopic("orders") { ReplicaAssignments = onOne }]).ThrowIfAnyFailed();
        var servers = $"-b {cluster.BootstrapServers}";
        await SucceedAsync($"configs alter --broker 2 --set leader.replication.throttled.rate=7777777 {servers}");

        var rejected = await RunAsync($"topics reassign orders --partition 0 --replicas 2,1 {servers}");
        await SucceedAsync($"rebalance stop {servers}");
        await SucceedAsync($"topics reassign orders --partition 0 --replicas 2,1 {servers}");

        Assert.Contains("Broker 2 has a replication throttle rate", rejected.Errors, StringComparison.Ordinal);
        await Eventually.AssertAsync(
            async () => Assert.Equal([2, 1], (await admin.DescribeTopicAsync("orders")).Partitions[0].Replicas));
    }
}
