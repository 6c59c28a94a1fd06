namespace Platform.Connect;

/// <summary>Writes records to another system. The worker calls one method at a time.</summary>
/// <remarks>After a <see cref="RetriableException"/> the worker repeats the call with backoff and with the same arguments. Any other
/// exception fails the task, and nothing more is committed.</remarks>
public abstract class SinkTask : IAsyncDisposable
{
    /// <summary>The metadata of the offsets that the worker commits after <see cref="PreCommitAsync"/>.</summary>
    internal virtual string OffsetMetadata => "";

    /// <summary>Whether the task takes the values of <see cref="Converter.ToJsonTextAsync"/>.</summary>
    internal virtual bool AcceptsJsonText => false;

    /// <summary>Connects.</summary>
    public virtual ValueTask StartAsync(CancellationToken cancellation) => ValueTask.CompletedTask;

    /// <summary>Reports partitions that are newly assigned to the task, before their first records.</summary>
    public virtual ValueTask OpenAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => ValueTask.CompletedTask;

    /// <summary>Writes or buffers records. They are in offset order for each partition. When there are no more records, the worker
    /// calls it with an empty list, and then about once a second.</summary>
    public abstract ValueTask PutAsync(IReadOnlyList<SinkRecord> records, CancellationToken cancellation);

    /// <summary>Returns the offsets that may be committed. A task that buffers either flushes here, or returns lower offsets or fewer
    /// partitions. The worker calls it every <c>offset.flush.interval.ms</c>, and before it closes partitions.</summary>
    /// <param name="offsets">For each partition, the offset after the last record that was put, dropped or skipped.</param>
    /// <param name="cancellation">Cancelled if the task does not stop in time.</param>
    public virtual ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation) => new(offsets);

    /// <summary>Returns the offsets that may be committed although the task has failed or was aborted. A plugin may
    /// have lost its buffer by then, so the default is none.</summary>
    internal virtual ValueTask<IReadOnlyDictionary<TopicPartition, long>> PreCommitAfterFailureAsync(
        IReadOnlyDictionary<TopicPartition, long> offsets, CancellationToken cancellation) =>
        new(new Dictionary<TopicPartition, long>());

    /// <summary>Reports partitions that the task no longer owns. It must discard their buffered records, which another task reads again.</summary>
    public virtual ValueTask CloseAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation) => ValueTask.CompletedTask;

    /// <summary>Releases connections and files. The worker also calls it after a failed start.</summary>
    public virtual ValueTask DisposeAsync() => ValueTask.CompletedTask;
}
