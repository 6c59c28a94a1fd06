using System.Collections.Concurrent;
using Platform.Broker.Metadata;
using Platform.Broker.Quorum;

namespace Platform.Broker.Sharing;

/// <summary>What share groups have set, as the newest metadata says.</summary>
internal sealed class ShareGroupSettings(
    MetadataCache metadata, BrokerConfig config, MetadataBarrier barrier, TimeProvider time)
{
    private volatile Known? _known;

    /// <inheritdoc cref="MetadataBarrier.TryConfirmConfigsAsync"/>
    public Task<bool> TryCatchUpAsync() => barrier.TryConfirmConfigsAsync(time);

    public ShareSettings Of(string groupId)
    {
        var configurations = metadata.Image.Configurations;
        if (_known is not { } known || known.Configurations != configurations)
            _known = known = new(configurations, configurations.Effective(config, config.Node.Id), new(StringComparer.Ordinal));
        return known.Settings.GetOrAdd(groupId, static (id, known) => ShareSettings.From(
            new GroupConfig(known.Configurations.Of(new ConfigResource(ConfigResourceType.Group, id)), known.Broker)), known);
    }

    private sealed record Known(ConfigurationsImage Configurations, BrokerConfig Broker, ConcurrentDictionary<string, ShareSettings> Settings);
}
