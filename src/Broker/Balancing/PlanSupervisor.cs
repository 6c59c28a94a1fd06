using Platform.Broker.Metadata;
using Platform.Client.Balancing;
using Platform.Operations.Balancing;

namespace Platform.Broker.Balancing;

/// <summary>Checks the cluster while a plan runs, and ends the run as soon as it only delays the next plan.</summary>
/// <param name="running">The plan, or null for a run that only follows the reassignments of earlier plans.</param>
/// <param name="nextPlan">Checks the cluster, and returns a plan that may start, or null.</param>
/// <param name="intervalMs">The time between two checks.</param>
/// <param name="stalls">Knows the reassignments whose lag does not shrink.</param>
/// <param name="metadata">This broker's metadata.</param>
/// <param name="time">The clock.</param>
internal sealed class PlanSupervisor(BalancerAdvice? running, Func<CancellationToken, Task<BalancerAdvice?>> nextPlan,
    long intervalMs, StallDetector stalls, MetadataCache metadata, TimeProvider time) : IRunSupervisor
{
    private long _lastCheckMs = time.SteadyMs();

    /// <summary>True if the run was ended for another plan.</summary>
    public bool IsSuperseded { get; private set; }

    public bool IsStalled(TopicPartition partition) =>
        stalls.IsStalled(partition) || metadata.Image.Topics.Find(partition) is { HasLeader: false };

    public async Task<bool> ShouldEndAsync(RebalanceProgress progress, CancellationToken cancellation)
    {
        if (progress.Done + progress.Failed.Count == running?.Plan.Moves.Count)
            return true;
        if (time.SteadyMs() - _lastCheckMs < intervalMs)
            return false;
        var next = await nextPlan(cancellation);
        _lastCheckMs = time.SteadyMs();
        // The goals are numbered by urgency. A next plan for the same goal would repeat the waiting reassignments.
        IsSuperseded = next is not null && (progress.Waiting == 0 || next.Goal < running?.Goal);
        // A partition can stay offline for days, and each step of a run lists all topics.
        return IsSuperseded || (progress.Waiting == 0 && OwnedReassignment.AreAllOfflineIn(metadata.Image));
    }
}
