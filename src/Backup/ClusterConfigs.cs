namespace Platform.Backup;

/// <summary>
/// Saves and restores the dynamic configs of all brokers. A missing ACL is only a warning, because the principals of
/// existing backup jobs may not have it.
/// </summary>
internal sealed class ClusterConfigs(AdminClient admin, IBackupProgress progress)
{
    private const string LastBackupConfig = "platform.backup.last.complete.ms";

    public async Task<Dictionary<string, string>?> ReadAsync(CancellationToken cancellation)
    {
        var result = (await admin.DescribeConfigsAsync([ConfigResource.BrokerDefaults], cancellation: cancellation))[0];
        if (result.Error == ErrorCode.ClusterAuthorizationFailed)
        {
            progress.Warn("the cluster-wide configs are left out; allow DescribeConfigs on the cluster");
            return null;
        }
        KafkaException.ThrowIfError(result.Error, "cluster-wide configs", result.ErrorMessage);
        return result.Entries
            .Where(entry => entry is { Source: ConfigSource.DynamicDefaultBroker, IsSensitive: false, Value: not null })
            .Where(entry => !IsBoundToCluster(entry.Name))
            .ToDictionary(entry => entry.Name, entry => entry.Value!);
    }

    /// <summary>Selects the configs to restore, and warns of the others.</summary>
    public async Task<Dictionary<string, string>> PlanAsync(
        IReadOnlyDictionary<string, string>? saved, IEnumerable<string> restoredTopics, CancellationToken cancellation)
    {
        if (saved is not { Count: > 0 } || await ReadAsync(cancellation) is not { } existing)
            return [];
        // A default such as log.retention.ms would also delete the records of topics that are not being restored.
        var topics = await admin.ListTopicsAsync(includeInternal: false, cancellation);
        var catalog = await ServiceCatalog.ReadAsync(admin, topics, cancellation);
        var isInUse = !topics.Select(topic => topic.Name).Except(restoredTopics).All(catalog.IsOfServer);
        var planned = new Dictionary<string, string>();
        foreach (var (name, value) in saved.Except(existing))
        {
            if (existing.TryGetValue(name, out var current))
                WarnOfOmission(name, value, $"the cluster has the value {current}");
            else if (isInUse)
                WarnOfOmission(name, value, "it would affect other topics");
            else
                planned[name] = value;
        }
        return planned;
    }

    /// <summary>Sets one config at a time, because this cluster may reject some of those of Apache Kafka.</summary>
    public async Task WriteAsync(Dictionary<string, string> configs, CancellationToken cancellation)
    {
        foreach (var (name, value) in configs)
        {
            var change = new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
            {
                [ConfigResource.BrokerDefaults] = [AlterConfig.Set(name, value)],
            };
            var result = (await admin.IncrementalAlterConfigsAsync(change, cancellation: cancellation))[0];
            if (result.Error.IsRetriable())
                throw KafkaException.For(result.Error, $"setting {name}");
            if (result.Error != ErrorCode.None)
                WarnOfOmission(name, value, result.ErrorMessage ?? result.Error.Describe());
        }
    }

    /// <summary>Stores the time of a complete backup for the cluster's metric. Apache Kafka has none.</summary>
    public async Task RecordBackupAsync(DateTimeOffset time, CancellationToken cancellation)
    {
        try
        {
            var broker = ConfigResource.Broker((await admin.DescribeClusterAsync(cancellation)).Brokers[0].Id);
            var known = (await admin.DescribeConfigsAsync([broker], cancellation: cancellation))[0];
            if (known.Error == ErrorCode.None && known.Entries.All(entry => entry.Name != LastBackupConfig))
                return;
            var change = AlterConfig.Set(LastBackupConfig, $"{time.ToUnixTimeMilliseconds()}");
            await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
            {
                [ConfigResource.BrokerDefaults] = [change],
            }, cancellation: cancellation).ThrowIfAnyFailed();
        }
        catch (KafkaException error)
        {
            var isDenied = error.Code == ErrorCode.ClusterAuthorizationFailed;
            var reason = isDenied ? "allow AlterConfigs on the cluster" : error.Message;
            progress.Warn($"the backup is complete, but the cluster's metric does not show it: {reason}");
        }
    }

    // These describe the reassignments, the brokers and the backups of the old cluster.
    private static bool IsBoundToCluster(string name) => name == LastBackupConfig
        || name == "platform.balancer.maintenance.brokers"
        || name.EndsWith(".throttled.rate", StringComparison.Ordinal)
        || name.StartsWith("platform.balancer.current.", StringComparison.Ordinal);

    private void WarnOfOmission(string name, string value, string reason) =>
        progress.Warn($"the cluster-wide config {name}={value} is not restored: {reason.TrimEnd('.')}. "
            + "To set it, run 'platform configs alter'");
}
