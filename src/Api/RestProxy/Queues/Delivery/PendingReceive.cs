using Platform.Api.RestProxy.Queues.State;

namespace Platform.Api.RestProxy.Queues.Delivery;

/// <summary>A caller that waits for messages.</summary>
internal sealed class PendingReceive(int maxRecords, int waitMs, Lease lease, TimeProvider time)
{
    private readonly TaskCompletionSource<List<DeliveredMessage>> _result =
        new(TaskCreationOptions.RunContinuationsAsynchronously);

    public int MaxRecords => maxRecords;

    public Lease Lease => lease;

    /// <summary>Leaves out the messages that are due for another attempt.</summary>
    public bool TakesOnlyNew { get; init; }

    public long StartedAt { get; } = time.GetTimestamp();

    public Task<List<DeliveredMessage>> Result => _result.Task;

    public long ElapsedMs => (long)time.GetElapsedTime(StartedAt).TotalMilliseconds;

    public long RemainingMs => waitMs - ElapsedMs;

    /// <summary>Returns false if the caller has stopped waiting.</summary>
    public bool TryComplete(List<DeliveredMessage> messages) => _result.TrySetResult(messages);

    public void Fail(Exception error) => _result.TrySetException(error);
}
