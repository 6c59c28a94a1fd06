namespace Platform.Broker.Quorum;

/// <summary>Lets a node wait for the metadata that the quorum has committed, when its own image may be too old for a decision.</summary>
/// <param name="controller">Reaches the active controller.</param>
internal sealed class MetadataBarrier(ControllerChannel controller)
{
    private static readonly TimeSpan ConfirmTimeout = TimeSpan.FromSeconds(5);

    /// <inheritdoc cref="ControllerChannel.CatchUpAsync"/>
    public Task CatchUpAsync(CancellationToken cancellation) => controller.CatchUpAsync(cancellation);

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
    public Task<bool> TryConfirmConfigsAsync(TimeProvider time) => TryCatchUpAsync(ConfirmTimeout, time);
}
