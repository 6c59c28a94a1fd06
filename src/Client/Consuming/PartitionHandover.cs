using Platform.Client.Diagnostics;

namespace Platform.Client.Consuming;

/// <summary>Gives partitions to the application and takes them back, while it polls.</summary>
internal sealed class PartitionHandover(ConsumerOptions options, PartitionStates states, Func<CancellationToken, Task> commitPositions)
{
    /// <summary>Who is told; null for nobody.</summary>
    public IRebalanceListener? Listener { get; set; }

    /// <summary>Takes partitions back. What was read is committed before, when that is automatic.</summary>
    public async Task RevokeAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        if (partitions.Count == 0)
            return;
        if (options.EnableAutoCommit)
            await TryCommitAsync(cancellation);
        if (Listener is not null)
            await Listener.OnPartitionsRevokedAsync(partitions, cancellation);
        states.Remove(partitions);
        options.Logger?.PartitionsRevoked(options.GroupId, partitions);
    }

    /// <summary>Everything may belong to others already.</summary>
    public async Task LoseAllAsync(CancellationToken cancellation)
    {
        var lost = states.Partitions;
        states.Assign([]);
        if (lost.Count > 0)
            options.Logger?.PartitionsLost(options.GroupId, lost);
        if (Listener is not null && lost.Count > 0)
            await Listener.OnPartitionsLostAsync(lost, cancellation);
    }

    /// <summary>Reads these partitions from now on, of which none is to be taken back any more.</summary>
    public async Task AssignAsync(IReadOnlyList<TopicPartition> partitions, CancellationToken cancellation)
    {
        var added = partitions.Except(states.Partitions).ToList();
        states.Assign(partitions);
        if (added.Count > 0)
            options.Logger?.PartitionsAssigned(options.GroupId, added);
        if (Listener is not null)
            await Listener.OnPartitionsAssignedAsync(added, cancellation);
    }

    // Records since the last commit may be delivered again, which is what at least once means.
    private async Task TryCommitAsync(CancellationToken cancellation)
    {
        try
        {
            await commitPositions(cancellation);
        }
        catch (KafkaException e)
        {
            LastCommitFailure = e;
            options.Logger?.AutoCommitFailed(e, options.GroupId);
        }
    }

    /// <summary>Why the last automatic commit failed, or null.</summary>
    public KafkaException? LastCommitFailure { get; set; }
}
