namespace Platform.Connect;

/// <summary>A connector that reads from another system and produces to Kafka.</summary>
public abstract class SourceConnector : Connector
{
    /// <summary>Creates a task. After a failed start, the worker disposes the task and creates another.</summary>
    public abstract SourceTask CreateTask(SourceTaskContext context);

    /// <summary>Whether a task that resumes at any offset of its own returns exactly the records after it (KIP-618).</summary>
    public virtual bool SupportsExactlyOnce(Config config) => false;

    /// <summary>Whether tasks call <see cref="SourceTaskContext.CommitTransactionAfter"/>, as <c>transaction.boundary=connector</c> requires.</summary>
    public virtual bool DefinesTransactionBoundaries(Config config) => false;

    /// <summary>Checks offsets that a user sets while the connector is stopped, and updates offsets that the source system keeps.</summary>
    /// <param name="context">The connector's context.</param>
    /// <param name="offsets">The new offsets by source partition. Null resets a partition.</param>
    /// <param name="cancellation">Cancels the request.</param>
    /// <returns>True if the connector has done everything that is necessary.</returns>
    /// <exception cref="ConnectException">An offset is invalid.</exception>
    public virtual ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<OffsetMap, OffsetMap?> offsets, CancellationToken cancellation) => new(false);

    /// <summary>Checks a signal before the worker stores it, and describes its effect for the user.</summary>
    /// <exception cref="ConnectException">The signal is invalid.</exception>
    internal virtual Task<SignalEffect> CheckSignalAsync(
        PluginContext context, string json, CancellationToken cancellation) =>
        throw new ConnectException(SourceSignal.Unsupported);
}
