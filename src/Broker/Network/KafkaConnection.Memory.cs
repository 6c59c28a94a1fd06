namespace Platform.Broker.Network;

/// <content>
/// Waits for request memory. The request stays in the socket meanwhile, so TCP slows the client down. A rejection would
/// let the next request of a producer without idempotence overtake this one.
/// </content>
internal sealed partial class KafkaConnection
{
    private static readonly TimeSpan BacklogCheckInterval = TimeSpan.FromMilliseconds(50);

    private bool MayWaitForDisk(RequestMemoryPool pool) =>
        _memory.DiskBacklog is { } backlog
        && (backlog.IsAnyDiskSlow || pool.DiskShare.UsedBytes > 0)
        && Context.Login is not { IsDone: false };

    private async ValueTask<RequestFrame> ReserveAsync(RequestMemoryPool pool, int length, bool mayWaitForDisk)
    {
        await SendHeldAsync();
        var hasDiskShare = mayWaitForDisk && await ReserveDiskShareAsync(pool.DiskShare, length);
        try
        {
            if (!pool.TryReserve(length))
                await pool.ReserveAsync(length, _closing.Token);
        }
        catch (OperationCanceledException) when (hasDiskShare)
        {
            pool.DiskShare.Release(length);
            throw;
        }
        LastActiveMs = _time.SteadyMs();
        return new RequestFrame(pool, length, SmallBufferSize, hasDiskShare);
    }

    // Returns false if the request needs no share.
    private async ValueTask<bool> ReserveDiskShareAsync(RequestMemoryPool share, int length)
    {
        var startBytes = Math.Min(length, SmallBufferSize);
        while (_smallEnd - _smallStart < startBytes)
        {
            if (!OnSmallReceived(await ReceiveSmallAsync()))
                throw new EndOfStreamException("the client disconnected in the middle of a request");
        }
        var start = _small.AsMemory(_smallStart, startBytes);
        if (!WouldWaitForDisk(start))
            return false;
        if (share.TryReserve(length))
            return true;

        // Another disk can hold the share for long after this partition has caught up or lost its leadership.
        using var unneeded = CancellationTokenSource.CreateLinkedTokenSource(_closing.Token);
        var reserving = share.ReserveAsync(length, unneeded.Token);
        while (!reserving.IsCompleted && WouldWaitForDisk(start))
            await reserving.WaitAsync(BacklogCheckInterval, _time).ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        unneeded.Cancel();
        await reserving.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return reserving.IsCompletedSuccessfully;
    }

    private bool WouldWaitForDisk(ReadOnlyMemory<byte> start) =>
        Context.HasDiskBacklog?.Invoke() == true || _memory.DiskBacklog!.WouldWait(start);
}
