using Platform.Client.Network;
using Platform.Protocol.Messages;

namespace Platform.Backup;

/// <summary>
/// Saves and restores the configs of groups. Without them, a restored queue would deliver aborted records. A
/// missing ACL is only a warning, because the principals of existing backup jobs do not have it.
/// </summary>
internal sealed class GroupConfigs(AdminClient admin, IBackupProgress progress)
{
    private const short FirstVersionWithGroups = 1;

    /// <summary>The groups that have configs, also those without offsets. Kafka lists them from 4.1 on.</summary>
    public Task<HashSet<string>> ListAsync(CancellationToken cancellation) =>
        admin.Cluster.RetryAsync<HashSet<string>>(async token =>
        {
            var connection = await admin.Cluster.ConnectAsync(Destination.Any, cancellation: token);
            if (!connection.Versions.SupportsFrom(ApiKey.ListConfigResources, FirstVersionWithGroups))
                return [];
            var request = new ListConfigResourcesRequest { ResourceTypes = [(sbyte)ConfigResourceType.Group] };
            var response = await connection.SendAsync(request, default, token);
            if (response.ErrorCode == ErrorCode.ClusterAuthorizationFailed)
                progress.Warn("the configs of consumer groups are left out; allow DescribeConfigs on the cluster");
            else
                KafkaException.ThrowIfError(response.ErrorCode, "listing the groups with configs");
            return [.. response.ConfigResources.Select(resource => resource.ResourceName)];
        }, cancellation);

    /// <summary>The configs that are set on a group, or null if the principal may not read them.</summary>
    public async Task<Dictionary<string, string>?> ReadAsync(string group, CancellationToken cancellation)
    {
        var described = (await admin.DescribeConfigsAsync([ResourceOf(group)], cancellation: cancellation))[0];
        if (!IsAuthorized(group, described.Error, described.ErrorMessage, "DescribeConfigs"))
            return null;
        return described.Entries.Where(entry => entry is { Source: ConfigSource.Group, Value: not null })
            .ToDictionary(entry => entry.Name, entry => entry.Value!);
    }

    /// <summary>Configs that the group already has keep their values.</summary>
    public async Task RestoreAsync(
        string group, IReadOnlyDictionary<string, string>? configs, CancellationToken cancellation)
    {
        if (configs is not { Count: > 0 } || await ReadAsync(group, cancellation) is not { } existing)
            return;
        var missing = configs.ExceptBy(existing.Keys, config => config.Key);
        var changes = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ResourceOf(group)] = [.. missing.Select(config => AlterConfig.Set(config.Key, config.Value))],
        };
        var result = (await admin.IncrementalAlterConfigsAsync(changes, validateOnly: false, cancellation))[0];
        IsAuthorized(group, result.Error, result.ErrorMessage, "AlterConfigs");
    }

    private static ConfigResource ResourceOf(string group) => new(ConfigResourceType.Group, group);

    private bool IsAuthorized(string group, ErrorCode error, string? message, string operation)
    {
        if (error == ErrorCode.GroupAuthorizationFailed)
        {
            progress.Warn($"the configs of group {group} are left out; allow {operation} on the group");
            return false;
        }
        KafkaException.ThrowIfError(error, $"configs of group {group}", message);
        return true;
    }
}
