using Platform.Client;
using Platform.Client.Admin;
using Platform.Operations.Copying;

namespace Platform.Connectors.Links;

/// <summary>Gives the share groups of mirror topics the configs that they have in the source. Without
/// <c>share.auto.offset.reset</c>, a queue would skip the records of a partition that it has not read yet.</summary>
internal sealed class ShareGroupConfigs(LinkState state)
{
    private readonly HashSet<string> _configured = [];

    /// <summary>A config that the target's group has already stays.</summary>
    public async Task CopyAsync(CancellationToken cancellation)
    {
        var groups = (await state.Source.ListGroupsAsync(cancellation))
            .Where(group => group.ProtocolType == GroupDescription.Share).Select(group => group.GroupId)
            .Where(state.Settings.IncludesGroup).ToList();
        _configured.IntersectWith(groups);
        foreach (var group in groups.Except(_configured).ToList())
        {
            var offsets = await state.Source.ShareStartOffsetsAsync(group, cancellation);
            if (!offsets.Keys.Any(partition => state.SourceTopics.IsSelected(partition.Topic)))
                continue;
            var resource = new ConfigResource(ConfigResourceType.Group, group);
            var wanted = await ConfigsAsync(state.Source, resource, "source", cancellation);
            // A new queue sets its offsets first.
            if (wanted.Count == 0)
                continue;
            var current = await ConfigsAsync(state.Target, resource, "target", cancellation);
            var missing = wanted.Where(config => !current.ContainsKey(config.Key))
                .Select(config => AlterConfig.Set(config.Key, config.Value)).ToList();
            if (missing.Count > 0)
                await AlterAsync(resource, missing, cancellation);
            _configured.Add(group);
        }
    }

    private static async Task<Dictionary<string, string>> ConfigsAsync(
        AdminClient cluster, ConfigResource group, string site, CancellationToken cancellation)
    {
        var described = (await cluster.DescribeConfigsAsync([group], cancellation: cancellation))[0];
        if (described.Error == ErrorCode.GroupAuthorizationFailed)
            throw new KafkaException(described.Error, $"Allow DescribeConfigs on the group {group.Name} in the {site}");
        KafkaException.ThrowIfError(described.Error, $"configs of group {group.Name}", described.ErrorMessage);
        return described.Entries.Where(entry => entry is { Source: ConfigSource.Group, Value: not null })
            .ToDictionary(entry => entry.Name, entry => entry.Value!);
    }

    private async Task AlterAsync(ConfigResource group, List<AlterConfig> changes, CancellationToken cancellation)
    {
        var request = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>> { [group] = changes };
        var result = (await state.Target.IncrementalAlterConfigsAsync(request, cancellation: cancellation))[0];
        if (result.Error == ErrorCode.GroupAuthorizationFailed)
            throw new KafkaException(result.Error, $"Allow AlterConfigs on the group {group.Name} in the target");
        if (result.Exception is { } error)
            throw error;
    }
}
