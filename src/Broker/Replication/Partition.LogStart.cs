namespace Platform.Broker.Replication;

/// <content>A deletion of records counts only once the new log start offset is on disk.</content>
internal sealed partial class Partition
{
    private const long UnknownLogStart = -1;
    private static readonly TimeSpan LogStartFlushBackoff = TimeSpan.FromSeconds(1);

    private bool _isFlushingLogStart;

    /// <summary>Flushes the log start offset on a thread of the log directory.</summary>
    /// <returns>False if the directory is full or has failed.</returns>
    public async ValueTask<bool> TryFlushLogStartAsync()
    {
        await new ThreadSwitch(Io.Directory.Flushes.Queue);
        return Log.TryFlushLogStartOffset();
    }

    /// <summary>
    /// The log start offset for a follower's fetch. If it is not durable, this starts a flush, and replication
    /// continues meanwhile. The fetch then reports none, because a leader responds at once to an outdated one.
    /// </summary>
    public long ReportLogStart()
    {
        var offset = Log.LogStartOffset;
        if (offset <= Log.DurableLogStartOffset)
            return offset;
        if (!Interlocked.Exchange(ref _isFlushingLogStart, true))
            _ = FlushFollowerLogStartAsync();
        return UnknownLogStart;
    }

    private async Task FlushFollowerLogStartAsync()
    {
        if (!await TryFlushLogStartAsync())
            await Task.Delay(LogStartFlushBackoff, context.Time);
        Volatile.Write(ref _isFlushingLogStart, false);
        // The fetcher calls ReportLogStart again, which also retries a failed flush.
        StartListener?.Invoke();
    }
}
