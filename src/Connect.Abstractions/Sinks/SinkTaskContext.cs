using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Connect;

/// <summary>What the worker offers a sink task. Use it only while a method of the task is running.</summary>
/// <param name="plugin">The task's configs, logger and clock.</param>
public abstract class SinkTaskContext(PluginContext plugin)
{
    /// <summary>The task's configs, logger and clock.</summary>
    public PluginContext Plugin { get; } = plugin;

    /// <summary>The connector's configs with the additions for this task.</summary>
    public Config Config => Plugin.Config;

    /// <summary>The configs of all connectors of the Connect cluster, with unresolved variables.</summary>
    internal virtual IEnumerable<IReadOnlyDictionary<string, string>> ConnectorConfigs => [];

    /// <summary>Reports a record that the target rejects (KIP-610). It returns if <c>errors.tolerance=all</c>, and the task then skips the
    /// record. The dead-letter topic gets the original bytes if the record belongs to this put
    /// or the previous one.</summary>
    /// <exception cref="ConnectException">The connector does not tolerate errors. Let the exception fail the task.</exception>
    public abstract ValueTask ReportErrorAsync(SinkRecord record, Exception error, CancellationToken cancellation);

    /// <summary>Continues a partition at an offset. A task that stores offsets in the target calls it in <see cref="SinkTask.OpenAsync"/>.</summary>
    public abstract void Seek(TopicPartition partition, long offset);

    /// <summary>Asks for a commit after the current call, without waiting for <c>offset.flush.interval.ms</c>.</summary>
    public abstract void RequestCommit();

    /// <summary>Commits offsets with metadata at once. The group coordinator rejects a task that has lost its partitions, so a task can
    /// record an intention here before it changes the target.</summary>
    /// <returns>False if the commit was rejected. The worker then closes the partitions that the task has lost.</returns>
    public abstract ValueTask<bool> TryCommitAsync(IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation);

    /// <summary>Reads the committed offsets and their metadata. Partitions without one are left out.</summary>
    public abstract ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation);

    /// <summary>Reads the committed offset of another sink connector. It is the default if there is none.</summary>
    internal virtual ValueTask<OffsetAndMetadata> CommittedByAsync(
        string connector, TopicPartition partition, CancellationToken cancellation) => default;

    /// <summary>The id that tells a topic from an earlier one of the same name.</summary>
    internal virtual Uuid TopicIdOf(string topic) => Uuid.Zero;

    /// <summary>Cancelled when the task should stop. A long put can then throw between two requests.</summary>
    internal virtual CancellationToken Stopping => CancellationToken.None;

    /// <summary>Makes a stop wait for a request, which the task's successor would otherwise send again.</summary>
    internal virtual void DelayAbortFor(Task request)
    {
    }

    /// <summary>Lets the worker commit a record and those before it in its partition, even if the put fails.</summary>
    internal virtual void MarkProcessed(SinkRecord record)
    {
    }

    /// <summary>Counts a bad record that the task skips because one of its own configs says so.</summary>
    internal virtual void CountSkipped(SinkRecord record)
    {
    }
}
