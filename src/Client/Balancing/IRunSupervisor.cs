namespace Platform.Client.Balancing;

/// <summary>Keeps a run without an operator from waiting forever for a reassignment that cannot finish.</summary>
internal interface IRunSupervisor
{
    /// <summary>True if the reassignment makes no progress. It then does not count as a concurrent one.</summary>
    bool IsStalled(TopicPartition partition);

    /// <summary>Called after each step. True ends the run, and the reassignments in progress continue.</summary>
    Task<bool> ShouldEndAsync(RebalanceProgress progress, CancellationToken cancellation);
}
