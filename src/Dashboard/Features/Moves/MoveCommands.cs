using Platform.Client.Balancing;
using Platform.Dashboard.Actions;
using Platform.Dashboard.Shared;
using Platform.Operations.Admin;
using Platform.Operations.Balancing;

namespace Platform.Dashboard.Features.Moves;

/// <summary>What moves, and how fast it may.</summary>
/// <param name="Moves">Partitions on their way to other brokers.</param>
/// <param name="Throttles">Brokers that copy no faster than they were told.</param>
public sealed record MoveReport(IReadOnlyList<MoveStatus> Moves, IReadOnlyList<BrokerThrottle> Throttles);

/// <param name="Advice">Null if the cluster has no balancer.</param>
internal sealed record BalancerReport(BalancerAdvice? Advice);

/// <summary>The moves as all viewers see them.</summary>
internal sealed class MoveWatch(DashboardOptions options)
{
    public SharedAnswer<MoveReport> Moves { get; } = new(options.TimeProvider, TimeSpan.FromSeconds(2), "list reassignments", async (admin, cancellation) =>
    {
        var cluster = new AdminRebalanceCluster(admin, options.TimeProvider);
        return new MoveReport(await cluster.MovesAsync(cancellation), await cluster.ThrottlesAsync(cancellation));
    });

    public SharedAnswer<BalancerReport> Balancer { get; } = new(
        options.TimeProvider, TimeSpan.FromSeconds(5), "describe the balancer",
        async (admin, cancellation) =>
            new BalancerReport((await admin.DescribeBalancerAsync(cancellation))?.ToAdvice()));

    /// <summary>The moves that would even out the cluster, and empty a broker where one is named.</summary>
    public SharedAnswer<RebalancePlan> Plan(int? without) => new(options.TimeProvider, TimeSpan.FromHours(1), "create a plan", async (admin, cancellation) =>
    {
        var state = await new AdminRebalanceCluster(admin, options.TimeProvider).ReadAsync(without is { } broker ? [broker] : [], cancellation);
        return await Task.Run(() => RebalancePlanner.Plan(state), cancellation);
    });
}

/// <summary>What can be done with moves.</summary>
internal static class MoveCommands
{
    /// <summary>Begins to carry out a plan for the whole cluster, or for one topic.</summary>
    public static Task<string?> StartAsync(
        this ClusterCommands commands, BalanceRun run, RebalancePlan plan, RebalanceRunSettings gently, string? topic = null) =>
        commands.ChangeAsync(topic is null ? Change.Cluster : Change.Topic, topic ?? Told(plan.Moves.Count), "start the reassignment", (_, _) =>
        {
            run.Start(plan, gently);
            return Task.CompletedTask;
        });

    public static Task<string?> StartBalancerPlanAsync(
        this ClusterCommands commands, BalanceRun run, RebalancePlan plan) =>
        commands.ChangeAsync(Change.Cluster, Told(plan.Moves.Count), "start the reassignment",
            (_, cancellation) => run.StartBalancerPlanAsync(plan, cancellation));

    public static Task<string?> StopAsync(this ClusterCommands commands, BalanceRun run) =>
        commands.ChangeAsync(Change.Cluster, "", "cancel all reassignments", (_, cancellation) => run.StopAsync(cancellation));

    /// <summary>Gives partitions back to the brokers that should lead them.</summary>
    public static Task<string?> ElectPreferredAsync(this ClusterCommands commands, IReadOnlyList<TopicPartition> partitions) =>
        commands.ChangeAsync(Change.Cluster, Told(partitions.Count), "elect the preferred leaders", (admin, cancellation) =>
            LeaderElection.RunAsync(admin, ElectionType.Preferred, partitions, cancellation));

    private static string Told(int partitions) => Words.Count(partitions, "partition");

    /// <summary>Leaves a partition where it was.</summary>
    public static Task<string?> CancelMoveAsync(this ClusterCommands commands, TopicPartition partition) =>
        commands.ChangeAsync(Change.Cluster, $"{partition}", "cancel the reassignment", (admin, cancellation) =>
            new Rebalancing(admin).CancelAsync(partition, cancellation));
}
