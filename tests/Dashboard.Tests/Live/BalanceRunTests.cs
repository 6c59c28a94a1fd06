using Platform.Client.Balancing;
using Platform.Dashboard.Features.Moves;

namespace Platform.Dashboard.Tests.Live;

public sealed class BalanceRunTests
{
    [Theory]
    [InlineData(AdminRebalanceCluster.LeaderRate, "1000", "Broker 1 has a replication throttle rate")]
    [InlineData(AdminRebalanceCluster.LeaderReplicas, "0:1", "The topic orders has a list of throttled replicas")]
    public async Task The_balancers_plan_is_rejected_while_an_operator_has_a_throttle(
        string name, string value, string reason)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic("orders", 1, 1)]).ThrowIfAnyFailed();
        var isRate = name == AdminRebalanceCluster.LeaderRate;
        var resource = isRate ? ConfigResource.Broker(1) : ConfigResource.Topic("orders");
        await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [resource] = [AlterConfig.Set(name, value)],
        }).ThrowIfAnyFailed();
        await Eventually.TrueAsync(async () => (await admin.DescribeConfigsAsync([resource]))[0].Entries
            .Any(entry => entry.Name == name && entry.Value == value));
        using var run = new BalanceRun(admin, new DashboardOptions { BootstrapServers = cluster.BootstrapServers });

        var error = await Assert.ThrowsAsync<KafkaException>(
            () => run.StartBalancerPlanAsync(new RebalancePlan([], [], [], [], IsBounded: false), default));

        Assert.Contains(reason, error.Message, StringComparison.Ordinal);
        Assert.Null(run.State);
    }
}
