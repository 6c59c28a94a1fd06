using Platform.Client.Balancing;
using Platform.Protocol.Messages;

namespace Platform.Operations.Balancing;

/// <summary>Converts a <see cref="BalancerAdvice"/> to a DescribeBalancer response, and back.</summary>
internal static class AdviceMessages
{
    public static DescribeBalancerResponse ToResponse(this BalancerAdvice advice) => new()
    {
        Mode = (sbyte)advice.Mode,
        Goal = (sbyte)advice.Goal,
        IsBounded = advice.Plan.IsBounded,
        Reassignments = [.. advice.Plan.Moves.Select(ToMessage)],
        LoadsBefore = [.. advice.Plan.Before.Select(ToMessage)],
        LoadsAfter = [.. advice.Plan.After.Select(ToMessage)],
        Holds = [.. advice.Holds.Select(ToMessage)],
        Requests = advice.Requests?.Value,
    };

    public static BalancerAdvice ToAdvice(this DescribeBalancerResponse response)
    {
        var moves = response.Reassignments.ConvertAll(move => new PlannedMove(
            new TopicPartition(move.Topic, move.Partition),
            move.Replicas, move.TargetReplicas, move.BytesToCopy, move.Reason));
        var plan = new RebalancePlan(
            moves, response.LoadsBefore.ConvertAll(ToLoad), response.LoadsAfter.ConvertAll(ToLoad),
            [], response.IsBounded);
        var holds = response.Holds.ConvertAll(
            hold => new BalancerHold((HoldReason)hold.Reason, hold.BrokerId, hold.Message));
        return new BalancerAdvice((BalancerMode)response.Mode, (BalancerGoal)response.Goal, plan, holds)
        {
            Requests = response.Requests is { } requests ? new BalancerRequests(requests) : null,
        };
    }

    private static DescribeBalancerResponse.Reassignment ToMessage(PlannedMove move) => new()
    {
        Topic = move.Partition.Topic,
        Partition = move.Partition.Partition,
        Replicas = [.. move.From],
        TargetReplicas = [.. move.To],
        BytesToCopy = move.BytesToCopy,
        Reason = move.Reason,
    };

    private static DescribeBalancerResponse.Load ToMessage(BrokerLoad load) =>
        new() { BrokerId = load.Broker, Replicas = load.Replicas, Leaders = load.Leaders, Bytes = load.Bytes };

    private static DescribeBalancerResponse.Hold ToMessage(BalancerHold hold) =>
        new() { Reason = (short)hold.Reason, BrokerId = hold.Broker, Message = hold.Message };

    private static BrokerLoad ToLoad(DescribeBalancerResponse.Load load) =>
        new(load.BrokerId, load.Replicas, load.Leaders, load.Bytes);
}
