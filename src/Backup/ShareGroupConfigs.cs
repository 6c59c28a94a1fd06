namespace Platform.Backup;

/// <summary>
/// Saves and restores the configs of share groups. Without them, a restored queue would deliver aborted records. A
/// missing ACL is only a warning, because the principals of existing backup jobs do not have it.
/// </summary>
internal sealed class ShareGroupConfigs(AdminClient admin, IBackupProgress progress)
{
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
            progress.Warn($"the configs of share group {group} are left out; allow {operation} on the group");
            return false;
        }
        KafkaException.ThrowIfError(error, $"configs of share group {group}", message);
        return true;
    }
}
