using Platform.Api.Kafka;
using Platform.Api.Security;

namespace Platform.Api.RestProxy.Reading;

/// <summary>Opens the page readers of one caller.</summary>
internal sealed class PageReaders(
    ClusterGateway gateway, FetchConnections connections, RangeCache cache, Caller caller, CallerRights rights)
{
    private readonly Guid _cacheKey = Guid.NewGuid();

    /// <param name="offsets">The partitions.</param>
    /// <param name="start">A position that has been checked. The reader advances it.</param>
    /// <param name="wait">How long to wait for new records.</param>
    /// <param name="maxBytes">The size limit of the page.</param>
    /// <param name="cancellation">Cancels the requests.</param>
    public async Task<PageReader> OpenAsync(
        TopicOffsets offsets, PositionVector start, TimeSpan wait, long maxBytes, CancellationToken cancellation)
    {
        // A caller that has lost its ACL must not get cached records. Its fetch then fails.
        var mayRead = caller.Login is null
            || (await rights.OfTopicAsync(offsets.Topic.Name, cancellation)).Contains(AclOperation.Read);
        start.Turn = offsets.From.Position?.Turn ?? start.Turn;
        return new PageReader(gateway, new PageFetcher(gateway, connections, offsets), cache, offsets)
        {
            Position = start,
            Ends = await offsets.EndsAsync(cancellation),
            Caller = mayRead ? _cacheKey : Guid.NewGuid(),
            Wait = wait,
            MaxBytes = maxBytes,
        };
    }
}
