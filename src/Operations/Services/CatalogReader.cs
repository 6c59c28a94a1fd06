using Platform.Client.Metadata;

namespace Platform.Operations.Services;

/// <summary>Keeps a <see cref="ServiceCatalog"/> current for a caller that lists the topics again and again. It reads
/// the catalog's topic only after a change. Only one task may use it at a time.</summary>
internal sealed class CatalogReader(AdminClient admin)
{
    private const int RetryBackoffMs = 60_000;

    private static readonly TopicPartition Partition = new(TopicKinds.Catalog.DefaultName, 0);

    private Dictionary<string, Declaration> _declarations = [];

    /// <summary>The id and the end offset of the topic from which <see cref="_declarations"/> were read.</summary>
    private (Uuid Id, long End) _version;

    /// <summary>The listing for which <see cref="Current"/> was built; null after the declarations changed.</summary>
    private IReadOnlyList<TopicMetadata>? _topics;
    private long _retryAtMs = long.MinValue;

    public ServiceCatalog Current { get; private set; } = ServiceCatalog.Defaults;

    /// <summary>Why the last read failed, or null. The earlier declarations then still apply.</summary>
    public string? Failure { get; private set; }

    /// <summary>True while the declarations have never been read, for a reason that can pass.</summary>
    public bool IsUnknown { get; private set; }

    /// <param name="topics">The topics of the cluster.</param>
    /// <param name="cancellation">Cancels the read.</param>
    /// <param name="ends">End offsets that the caller samples anyway, which saves a request.</param>
    public async Task<ServiceCatalog> ReadAsync(
        IReadOnlyList<TopicMetadata> topics, CancellationToken cancellation,
        IReadOnlyDictionary<TopicPartition, long>? ends = null)
    {
        var time = admin.Cluster.Options.TimeProvider;
        var own = topics.FirstOrDefault(topic => topic.Name == Partition.Topic);
        IsUnknown &= own is not null;
        try
        {
            if (own is not null && time.SteadyMs() >= _retryAtMs)
                await RefreshAsync(own, ends, cancellation);
        }
        catch (KafkaException error)
        {
            Failure = error.Message;
            IsUnknown = error.IsRetriable && _version == default;
            if (error.Code != ErrorCode.LeaderNotAvailable)
                _retryAtMs = time.SteadyMs() + RetryBackoffMs;
        }
        if (ReferenceEquals(topics, _topics))
            return Current;
        _topics = topics;
        var catalog = new ServiceCatalog(_declarations, _declarations.Count == 0 ? [] : topics);
        // Callers keep what they have derived from a catalog for as long as it is the same object.
        if (!catalog.HasSameDeclarations(Current))
            Current = catalog;
        return Current;
    }

    private async Task RefreshAsync(
        TopicMetadata topic, IReadOnlyDictionary<TopicPartition, long>? ends, CancellationToken cancellation)
    {
        // A request would wait for a leader, and callers such as the health check must respond in a broken cluster.
        if (topic.Partitions is not [{ LeaderId: >= 0 }, ..])
            throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{Partition}");
        var end = ends?.GetValueOrDefault(Partition, -1)
            ?? await new StateTopic(TopicKinds.Catalog, admin).EndOffsetAsync(cancellation);
        if (end < 0 || _version == (topic.Id, end))
            return;
        _declarations = await Declaration.ReadAsync(admin, cancellation);
        _version = (topic.Id, end);
        _topics = null;
        Failure = null;
        IsUnknown = false;
    }
}
