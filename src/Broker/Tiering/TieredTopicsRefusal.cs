using Platform.Broker.Metadata;

namespace Platform.Broker.Tiering;

/// <summary>
/// Keeps a broker without <c>remote.log.storage.system.enable</c> from starting while there are tiered topics, as Kafka does: it
/// could not read what is only in remote storage. Topics that come later are no reason to stop a broker that serves others; they
/// are told in the log, since nothing of them is deleted here.
/// </summary>
internal sealed class TieredTopicsRefusal(BrokerConfig config, ILogger logger, Action<Exception> onFatal) : IMetadataPublisher
{
    private const int MostNames = 5;

    private bool _hasStarted;

    /// <inheritdoc/>
    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        if (_hasStarted)
            TellOfNew(delta, image);
        else
            RefuseKnown(image);
        _hasStarted = true;
    }

    private void TellOfNew(MetadataDelta delta, MetadataImage image)
    {
        foreach (var resource in delta.Configurations.Changes.Keys)
            if (resource.Type == ConfigResourceType.Topic && IsTiered(image, resource.Name) && !IsTiered(delta.Image, resource.Name))
                logger.TieredTopicNotServed(resource.Name);
    }

    private void RefuseKnown(MetadataImage image)
    {
        var tiered = image.Topics.ByName.Keys.Where(topic => IsTiered(image, topic)).ToList();
        if (tiered.Count > 0)
            onFatal(new BrokerStartException("remote.log.storage.system.enable is false on this broker, so it could not read the remote "
                + $"segments of topics with remote.storage.enable=true: {Names(tiered)}. Enable it again. Before you disable it on any "
                + "node, delete these topics, or set remote.storage.enable=false and remote.log.delete.on.disable=true for them"));
    }

    private bool IsTiered(MetadataImage image, string topic) =>
        new TopicConfig(image.Configurations.OfTopic(topic), config)[TopicConfigs.RemoteStorageEnable];

    private static string Names(List<string> topics) =>
        string.Join(", ", topics.Take(MostNames)) + (topics.Count > MostNames ? $" and {topics.Count - MostNames} more" : "");
}
