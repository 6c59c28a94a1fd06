using Platform.Client.Balancing;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>A request that can return its plan instead of starting it.</summary>
internal sealed record StartRebalanceRequest(bool ValidateOnly = false);

/// <summary>The drain of a broker.</summary>
/// <param name="CordonOnly">Only keep new partitions off the broker, and leave its replicas there.</param>
/// <param name="ValidateOnly">Return the plan without changing anything.</param>
internal sealed record DrainBrokerRequest(bool CordonOnly = false, bool ValidateOnly = false);

/// <summary>A planned reassignment. The preferred leader is the first replica.</summary>
internal sealed record KafkaPlannedReassignment(string TopicName, int PartitionId, IReadOnlyList<int> Replicas,
    IReadOnlyList<int> TargetReplicas, long BytesToCopy, string Reason);

/// <summary>The reassignments for the cluster as it is now. The balancer plans again before it starts them.</summary>
/// <param name="Reassignments">In the order of execution.</param>
/// <param name="HasMore">True if another plan must follow this one.</param>
/// <param name="Problems">The goals that no plan can reach.</param>
internal sealed record KafkaRebalancePlan(
    IReadOnlyList<KafkaPlannedReassignment> Reassignments, bool HasMore, IReadOnlyList<string> Problems)
{
    public static KafkaRebalancePlan Of(RebalancePlan plan)
    {
        var moves = plan.Moves.Select(static move => new KafkaPlannedReassignment(
            move.Partition.Topic, move.Partition.Partition, move.From, move.To, move.BytesToCopy, move.Reason));
        return new([.. moves], plan.IsBounded, plan.Problems);
    }
}

/// <summary>A reassignment in progress.</summary>
internal sealed record KafkaReassignmentProgress(string TopicName, int PartitionId, IReadOnlyList<int> AddingReplicas,
    IReadOnlyList<int> RemovingReplicas, long CopiedBytes, long TotalBytes);

/// <summary>The state of rebalances, drains and reassignments. Every proxy reports the same.</summary>
/// <param name="Status">IDLE, RUNNING, or BLOCKED if a request cannot continue.</param>
/// <param name="IsRebalancing">True until a requested rebalance is done.</param>
/// <param name="DrainingBrokerIds">The brokers whose requested drain is not done.</param>
/// <param name="Reassignments">All reassignments in progress, also those of other tools.</param>
/// <param name="Holds">The balancer's reasons for not acting.</param>
/// <param name="BalancerMode">OFF, ADVISE, HEAL or BALANCE.</param>
/// <param name="NextPlan">The balancer's next plan. With ADVISE, it only runs plans that were requested.</param>
internal sealed record KafkaRebalanceStatus(
    string Status, bool IsRebalancing, IReadOnlyList<int> DrainingBrokerIds,
    IReadOnlyList<KafkaReassignmentProgress> Reassignments, IReadOnlyList<string> Holds, string BalancerMode,
    KafkaRebalancePlan NextPlan);

/// <summary>The number of reassignments that were in progress.</summary>
internal sealed record StopRebalanceResponse(int CanceledCount);
