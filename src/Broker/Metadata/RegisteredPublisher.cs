namespace Platform.Broker.Metadata;

/// <summary>
/// Holds the metadata back until it says that this process is registered. Before that it is of the past, and may name this
/// broker as a leader that it was in an earlier life: it would write again at offsets, in the same epoch, of which others have
/// other records, when its log lost its end meanwhile. With the registration the controller has chosen others.
/// </summary>
/// <param name="brokerId">This broker.</param>
/// <param name="incarnationId">What this process registers with.</param>
/// <param name="next">Gets everything at once then, and each change from there on.</param>
internal sealed class RegisteredPublisher(int brokerId, Uuid incarnationId, IMetadataPublisher next) : IMetadataPublisher
{
    private bool _isRegistered;

    /// <inheritdoc/>
    public void Publish(MetadataDelta delta, MetadataImage image)
    {
        if (!_isRegistered)
        {
            if (image.Cluster.Broker(brokerId)?.IncarnationId != incarnationId)
                return;
            _isRegistered = true;
            delta = MetadataDelta.Between(MetadataImage.Empty, image);
        }
        next.Publish(delta, image);
    }

    /// <inheritdoc/>
    public int RemainingWaitMs(Action wake) => next.RemainingWaitMs(wake);
}
