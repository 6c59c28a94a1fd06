using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Client.Balancing;
using Platform.Operations.Admin;
using Platform.Operations.Balancing;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>Rebalances and drains. The balancer in the brokers runs them, so they outlive this proxy.</summary>
internal static class RebalanceEndpoints
{
    public static void MapRebalances(this RouteGroupBuilder admin)
    {
        var routes = admin.MapGroup("/{clusterId}").WithTags("Rebalance (v3)");
        routes.MapGet("/rebalance", GetAsync).WithName("getKafkaRebalance")
            .WithSummary("Get the status of rebalances and drains, and the balancer's next plan");
        routes.MapPost("/rebalance:start", StartAsync).WithName("startKafkaRebalance")
            .Accepts<StartRebalanceRequest>(isOptional: true, MediaTypes.Json)
            .WithSummary("Balance replicas, bytes and leaders across the brokers, with a throttle");
        routes.MapPost("/rebalance:stop", StopAsync).WithName("stopKafkaRebalance")
            .WithSummary("Cancel all rebalances, drains and reassignments, and remove the throttle");
        routes.MapPost("/brokers/{brokerId:int}:drain", DrainAsync).WithName("drainKafkaBroker")
            .Accepts<DrainBrokerRequest>(isOptional: true, MediaTypes.Json)
            .WithSummary("Cordon a broker and reassign its replicas, with a throttle");
        // Next to a broker's actions without a body, the router hides that route from a request without a Content-Type.
        routes.MapPost("/brokers/{brokerId:int}:drain", DrainAsync).WithOrder(1).ExcludeFromDescription();
        routes.MapPost("/brokers/{brokerId:int}:undrain", UndrainAsync).WithName("undrainKafkaBroker")
            .WithSummary("End the drain of a broker, and let it get new partitions again");
    }

    private static async Task<V3Answer<KafkaRebalanceStatus>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var rebalancing = new Rebalancing(gateway.Admin);
        var advice = await rebalancing.DescribeBalancerAsync(context.RequestAborted);
        var moves = await rebalancing.Cluster.MovesAsync(context.RequestAborted);
        var progress = moves.Select(static move => new KafkaReassignmentProgress(move.Partition.Topic,
            move.Partition.Partition, move.Adding, move.Removing, move.CopiedBytes, move.TotalBytes));
        var requests = advice.Requests!;
        return new(new KafkaRebalanceStatus(
            StatusOf(advice, moves), requests.HasRebalance, [.. requests.Drains.Select(static drain => drain.Broker)],
            [.. progress], [.. advice.Holds.Select(static hold => hold.Message)],
            advice.Mode.ToString().ToUpperInvariant(), KafkaRebalancePlan.Of(advice.Plan)));
    }

    private static string StatusOf(BalancerAdvice advice, IReadOnlyList<MoveStatus> moves)
    {
        if (moves.Count > 0)
            return "RUNNING";
        if (advice.Requests!.IsEmpty)
            return "IDLE";
        var isBlocked = advice.Goal != BalancerGoal.Request
            && advice.Holds.Any(static hold => hold.Reason is HoldReason.RequestBlocked or HoldReason.MassFailure);
        return isBlocked ? "BLOCKED" : "RUNNING";
    }

    private static async Task<V3Answer<KafkaRebalancePlan>> StartAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadOptionalAsync<StartRebalanceRequest>(context) ?? new();
        await AdminAccess.RequireAsync(context, AclOperation.Alter);
        var rebalancing = new Rebalancing(gateway.Admin);
        var plan = await rebalancing.PlanAsync([], new RebalanceSettings(), context.RequestAborted);
        await rebalancing.RequestAsync(BalancerRequests.Rebalance, request.ValidateOnly, context.RequestAborted);
        return new(KafkaRebalancePlan.Of(plan));
    }

    private static async Task<V3Answer<StopRebalanceResponse>> StopAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireAsync(context, AclOperation.Alter);
        await AdminAccess.RequireAsync(context, AclOperation.AlterConfigs);
        return new(new StopRebalanceResponse(await new Rebalancing(gateway.Admin).StopAsync(context.RequestAborted)));
    }

    private static async Task<V3Answer<KafkaRebalancePlan>> DrainAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadOptionalAsync<DrainBrokerRequest>(context) ?? new();
        await AdminAccess.RequireAsync(context, request.CordonOnly ? AclOperation.AlterConfigs : AclOperation.Alter);
        var rebalancing = new Rebalancing(gateway.Admin);
        if (request.CordonOnly)
        {
            await (request.ValidateOnly
                ? NodeChecks.RequireRunningAsync(gateway.Admin, brokerId, context.RequestAborted)
                : rebalancing.CordonAsync(brokerId, isCordoned: true, context.RequestAborted));
            return new(KafkaRebalancePlan.Of(BalancerAdvice.EmptyPlan));
        }
        var plan = await rebalancing.PlanDrainAsync(brokerId, context.RequestAborted);
        await rebalancing.RequestAsync(BalancerRequests.DrainOf(brokerId), request.ValidateOnly, context.RequestAborted);
        return new(KafkaRebalancePlan.Of(plan));
    }

    private static async Task<NoContentAnswer> UndrainAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, int brokerId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await new Rebalancing(gateway.Admin).CordonAsync(brokerId, isCordoned: false, context.RequestAborted);
        return NoContentAnswer.Instance;
    }
}
