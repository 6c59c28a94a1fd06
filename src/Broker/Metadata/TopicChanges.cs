namespace Platform.Broker.Metadata;

/// <summary>Remembers when topics, partitions, brokers or access rules changed last, so that consoles need not ask for all topics to find nothing
/// new.</summary>
internal sealed class TopicChanges : IMetadataPublisher
{
    private long _lastOffset = -1;

    /// <summary>Offset of the metadata after the last change; -1 before any.</summary>
    public long LastOffset => Interlocked.Read(ref _lastOffset);

    /// <inheritdoc/>
    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        // Access rules decide which topics a client is told of.
        if (delta.Topics.HasChanges || delta.Cluster.HasChanges || delta.Acls.HasChanges)
            Interlocked.Exchange(ref _lastOffset, image.Offset);
    }
}
