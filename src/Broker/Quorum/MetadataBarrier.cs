namespace Platform.Broker.Quorum;

/// <summary>Lets a node wait for the metadata that the quorum has committed, when its own image may be too old for a decision.</summary>
/// <param name="controller">Reaches the active controller.</param>
/// <param name="quorum">This node's part of the quorum.</param>
internal sealed class MetadataBarrier(IControllerChannel controller, ControllerLoop quorum)
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(5);

    /// <summary>Returns when this node has applied all metadata that was committed before the call.</summary>
    /// <exception cref="KafkaException">The active controller is not available.</exception>
    public async Task CatchUpAsync(CancellationToken cancellation)
    {
        var response = await controller.SendAsync(QuorumRequests.Describe(), cancellation: cancellation);
        KafkaException.ThrowIfError(response.ErrorCode, "reading the metadata offset of the controller");
        if (response.Topics is not [{ Partitions: [{ HighWatermark: > 0 and var committed }] }])
            throw new KafkaException(ErrorCode.NotController, "the controller did not report its metadata offset");
        await quorum.WhenAppliedAsync(committed - 1).WaitAsync(cancellation);
    }

    /// <summary>Like <see cref="CatchUpAsync"/>, but returns false on a failure or after the timeout.</summary>
    public async Task<bool> TryCatchUpAsync(TimeSpan timeout, TimeProvider time)
    {
        using var limit = new CancellationTokenSource(timeout, time);
        try
        {
            await CatchUpAsync(limit.Token);
            return true;
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            return false;
        }
    }

    /// <summary>Waits for every config change that was acknowledged before the call.</summary>
    /// <returns>False if the caller should retry its irreversible step later.</returns>
    public async Task<bool> TryConfirmConfigsAsync(TimeProvider time)
    {
        using var limit = new CancellationTokenSource(ConfirmTimeout, time);
        try
        {
            await CatchUpAsync(limit.Token);
            return true;
        }
        catch (Exception error) when (error is KafkaException or OperationCanceledException)
        {
            // DescribeQuorum requires Describe on the cluster. Without it, no retry would succeed.
            return error is KafkaException { Code: ErrorCode.ClusterAuthorizationFailed };
        }
    }
}
