namespace Platform.Connect;

/// <summary>A connector that consumes from Kafka and writes to another system.</summary>
public abstract class SinkConnector : Connector
{
    /// <summary>Creates a task. After a failed start, the worker disposes the task and creates another.</summary>
    public abstract SinkTask CreateTask(SinkTaskContext context);

    /// <summary>The number of records that a task prefers in one <see cref="SinkTask.PutAsync"/>. It is the default of the consumer's
    /// <c>max.poll.records</c>; null keeps Kafka's default.</summary>
    public virtual int? BatchSize(Config config) => null;

    /// <summary>Checks offsets that a user sets while the connector is stopped, and updates offsets that the target system keeps.</summary>
    /// <param name="context">The connector's context.</param>
    /// <param name="offsets">The new offsets. Null resets a partition.</param>
    /// <param name="cancellation">Cancels the request.</param>
    /// <returns>True if the connector has done everything that is necessary.</returns>
    /// <exception cref="ConnectException">An offset is invalid.</exception>
    public virtual ValueTask<bool> AlterOffsetsAsync(
        PluginContext context, IReadOnlyDictionary<TopicPartition, long?> offsets, CancellationToken cancellation) => new(false);
}
