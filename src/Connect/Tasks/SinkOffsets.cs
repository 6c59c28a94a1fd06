using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Connect.Configuration;
using Platform.Connect.Herding;
using Platform.Connect.Plugins;

namespace Platform.Connect.Tasks;

/// <summary>The partitions that a sink task owns, how far it has processed each, and their commits.</summary>
internal sealed class SinkOffsets(
    ConnectorSetup setup, KafkaConsumer consumer, OffsetResets resets, TaskCounters counters)
{
    /// <summary>Follows the task's own metadata. The commit that passes a gap thus also stores its warning.</summary>
    private const string ResetsTag = " offset-resets:";

    /// <summary>The task does not poll while it reads the offsets of another connector.</summary>
    private static readonly TimeSpan OtherGroupTimeout = TimeSpan.FromSeconds(5);

    private readonly HashSet<string> _unreachableConnectors = [];
    private readonly HashSet<TopicPartition> _owned = [];
    private readonly Dictionary<TopicPartition, long> _processed = [];
    private readonly Dictionary<TopicPartition, long> _committed = [];

    public IReadOnlySet<TopicPartition> Owned => _owned;

    /// <summary>The offset after the last processed record, for each partition that had one.</summary>
    public IReadOnlyDictionary<TopicPartition, long> Processed => _processed;

    public async Task AddAsync(IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        _owned.UnionWith(partitions);
        counters.Partitions = _owned.Count;
        foreach (var (partition, committed) in await consumer.CommittedAsync(partitions, cancellation))
            resets.SetNote(partition, committed.Metadata?.Split(ResetsTag) is [_, var note] ? note : null);
    }

    /// <summary>Reads the committed offsets with the task's own metadata.</summary>
    public async ValueTask<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> CommittedAsync(
        IReadOnlyCollection<TopicPartition> partitions, CancellationToken cancellation)
    {
        var committed = await consumer.CommittedAsync(partitions, cancellation);
        return committed.ToDictionary(offset => offset.Key,
            offset => offset.Value with { Metadata = offset.Value.Metadata?.Split(ResetsTag)[0] });
    }

    /// <summary>Reads the offset of another connector with its task's metadata, or returns the default.</summary>
    public async ValueTask<OffsetAndMetadata> CommittedByAsync(
        ClusterConfig config, string connector, TopicPartition partition, CancellationToken cancellation)
    {
        if (!config.Connectors.TryGetValue(connector, out var entry) || _unreachableConnectors.Contains(connector))
            return default;
        try
        {
            var other = new ConnectorSetup(setup.Worker, WorkItem.ConnectorOf(connector), entry.Properties);
            // The consumer's principal is the one that has access to the group.
            var options = other.Clients.Consumer(other.Item);
            await using var admin = new AdminClient(options);
            var offsets = await admin.ListGroupOffsetsAsync(options.GroupId!, cancellation: cancellation)
                .WaitAsync(OtherGroupTimeout, setup.Worker.Time, cancellation);
            var committed = offsets.GetValueOrDefault(partition);
            return committed with { Metadata = committed.Metadata?.Split(ResetsTag)[0] };
        }
        catch (Exception error) when (error is ConfigException or KafkaException or TimeoutException)
        {
            // A connector that cannot reach its own group uploads nothing, and must not stop this one.
            _unreachableConnectors.Add(connector);
            return default;
        }
    }

    public void Remove(IEnumerable<TopicPartition> partitions)
    {
        foreach (var partition in partitions)
        {
            _owned.Remove(partition);
            _processed.Remove(partition);
            _committed.Remove(partition);
            resets.SetNote(partition, null);
        }
        counters.Partitions = _owned.Count;
    }

    public void MoveTo(TopicPartition partition, long offset) => _processed[partition] = offset;

    /// <summary>Commits the offsets that a task allows. An unchanged offset is not committed again, which keeps its metadata.</summary>
    public async Task CommitAsync(
        IReadOnlyDictionary<TopicPartition, long> allowed, string metadata, CancellationToken cancellation)
    {
        var changed = allowed
            .Where(offset => offset.Value <= _processed.GetValueOrDefault(offset.Key, -1) && offset.Value != _committed.GetValueOrDefault(offset.Key, -1))
            .ToDictionary(offset => offset.Key, offset => new OffsetAndMetadata(offset.Value, Metadata: metadata));
        if (changed.Count > 0)
            await TryCommitAsync(changed, cancellation);
    }

    public async ValueTask<bool> TryCommitAsync(IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation)
    {
        if (!_owned.IsSupersetOf(offsets.Keys))
            return false;
        try
        {
            await consumer.CommitAsync(offsets.ToDictionary(offset => offset.Key, WithResets), cancellation);
        }
        catch (KafkaException error) when (!error.IsDenied())
        {
            counters.FailedCommits++;
            setup.Logger.LogWarning("The offsets were not committed, so records may be delivered again: {Reason}", error.Message);
            return false;
        }
        counters.Commits++;
        foreach (var (partition, committed) in offsets)
            _committed[partition] = committed.Offset;
        return true;
    }

    private OffsetAndMetadata WithResets(KeyValuePair<TopicPartition, OffsetAndMetadata> offset) =>
        resets.NoteOf(offset.Key) is { } note
            ? offset.Value with { Metadata = offset.Value.Metadata + ResetsTag + note }
            : offset.Value;
}
