namespace Platform.Connect;

/// <summary>What the worker offers a source task.</summary>
/// <param name="plugin">The task's configs, logger and clock.</param>
public abstract class SourceTaskContext(PluginContext plugin)
{
    /// <summary>The task's configs, logger and clock.</summary>
    public PluginContext Plugin { get; } = plugin;

    /// <summary>The connector's configs with the additions for this task.</summary>
    public Config Config => Plugin.Config;

    /// <summary>Whether records and their offsets are committed atomically. Otherwise Kafka may already hold records after the stored offsets.</summary>
    public virtual bool IsExactlyOnce => false;

    /// <summary>Reads all stored offsets of the connector, by source partition.</summary>
    public abstract ValueTask<IReadOnlyDictionary<OffsetMap, OffsetMap>> ReadOffsetsAsync(CancellationToken cancellation);

    /// <summary>Stores an offset without producing a record, once all records that were polled before or in this call are acknowledged.</summary>
    public abstract void AdvanceOffset(OffsetMap partition, OffsetMap offset);

    /// <summary>Asks the worker to store the offsets of the current poll before it polls again, without waiting for <c>offset.flush.interval.ms</c>.</summary>
    public virtual void RequestCommit()
    {
    }

    /// <summary>Reports source data that cannot be converted to a record exactly. It returns if <c>errors.tolerance=all</c>, and the task
    /// then skips that data.</summary>
    /// <exception cref="ConnectException">The connector does not tolerate errors. Let the exception fail the task.</exception>
    public abstract void ReportError(DataException error);

    /// <summary>Commits the transaction after a record of the current poll. It has an effect only with <c>transaction.boundary=connector</c>.</summary>
    public abstract void CommitTransactionAfter(SourceRecord record);

    /// <summary>Aborts the transaction after a record of the current poll. Its records are dropped, but their offsets are stored.
    /// It has an effect only with <c>transaction.boundary=connector</c>.</summary>
    public abstract void AbortTransactionAfter(SourceRecord record);

    /// <summary>Returns the signal that follows the one with this id. Any thread may call it.</summary>
    internal virtual SourceSignal? SignalAfter(string? id) => null;

    /// <summary>Reports the size of the log that the source keeps for the task. Any thread may call it.</summary>
    internal virtual void ReportRetainedBytes(long? bytes)
    {
    }
}
