using System.Text;
using Platform.Backup.Format;

namespace Platform.Backup.Restoring;

/// <summary>A topic of the backup, and the topic that the restore creates from it.</summary>
internal sealed class TopicPlan
{
    private const string UntilPrefix = "-until-";

    private readonly string _idBeforeTime;
    private readonly Dictionary<string, string> _inherited;

    private TopicPlan(Manifest manifest, TopicEntry source, RestoreOptions options, int brokers)
    {
        Source = source;
        Name = options.NewNames.GetValueOrDefault(source.Name, source.Name);
        IsSchemas = source.Name == manifest.SchemasTopic && Name == source.Name;
        ReplicationFactor = options.ReplicationFactor ?? Math.Min(source.ReplicationFactor, brokers);
        var sourceKind = source.ServiceKind();
        Kind = Name == source.Name ? sourceKind : ServiceCatalog.Defaults.KindOf(Name);
        // Schemas have no point in time: a later schema does no harm, and its id must not be assigned again. The queues
        // topic has the unfinished messages that share groups have passed, and group offsets are not rewound either.
        var isWhole = IsSchemas || sourceKind == TopicKinds.Queues;
        var untilMs = isWhole ? null : options.UntilMs;
        Scans = [.. source.Partitions.Select(partition => new PartitionScan(partition, untilMs))];
        var identity = $"{manifest.ClusterId} {manifest.Time.ToUnixTimeMilliseconds()} {source.Name} {(isWhole ? null : options.UntilAge)}";
        _idBeforeTime = $"backup-{manifest.Number}-{ManifestCodec.Checksum(Encoding.UTF8.GetBytes(identity))}";
        RestoreId = untilMs is null ? _idBeforeTime : $"{_idBeforeTime}{UntilPrefix}{untilMs}";
        // A restored mirror topic is an ordinary topic, because no link could verify its records.
        Configs = source.Configs
            .Where(config => !ClusterQueries.IsBoundToBrokers(config.Key) && !MirrorTopic.IsOwnConfig(config.Key))
            .ToDictionary(config => config.Key, string? (config) => config.Value);
        _inherited = source.Inherited?.ToDictionary() ?? [];
        foreach (var (name, value) in options.Configs.Where(_ => !IsSchemas))
        {
            _inherited.Remove(name);
            if (value.Length == 0)
                Configs.Remove(name);
            else
                Configs[name] = value;
        }
        Configs[ClusterQueries.RestoreIdConfig] = RestoreId;
    }

    public TopicEntry Source { get; }

    public string Name { get; private set; }

    /// <summary>Null unless a service uses the topic under its new name.</summary>
    public TopicKind? Kind { get; private set; }

    /// <summary>Set if a running service imports the topic's records.</summary>
    public StandbyTopic? Standby { get; private set; }

    /// <summary>True for the schema registry's topic.</summary>
    public bool IsSchemas { get; }

    public int ReplicationFactor { get; }

    public Dictionary<string, string?> Configs { get; }

    /// <summary>Equal for two runs that write the same records, so that one can continue the other.</summary>
    public string RestoreId { get; }

    /// <summary>By partition number. Their results are valid once the files are verified.</summary>
    public IReadOnlyList<PartitionScan> Scans { get; }

    public static List<TopicPlan> For(Manifest manifest, RestoreOptions options, int brokers)
    {
        if (options.Scope.FindUnmatched(manifest.Topics.Select(topic => topic.Name)) is { } pattern)
            throw new BackupException($"backup {manifest.Number} has no topic '{pattern}'; 'platform backup list --topic' finds the backups that have it");
        var plans = manifest.Topics.Where(topic => options.Scope.IncludesTopic(topic.Name, manifest.SchemasTopic))
            .Select(topic => new TopicPlan(manifest, topic, options, brokers)).ToList();
        if (options.NewNames.Keys.FirstOrDefault(name => !plans.Exists(plan => plan.Source.Name == name)) is { } unknown)
            throw new BackupException($"--rename names topic {unknown}, which is not among the topics to restore");
        if (plans.GroupBy(plan => plan.Name).FirstOrDefault(same => same.Count() > 1) is { } duplicate)
            throw new BackupException($"two topics would be restored as {duplicate.Key}. Change --rename");
        return plans;
    }

    /// <summary>The time of an unfinished restore that differs from this one only in that time, or null.</summary>
    public long? UntilMsOf(string restoreId)
    {
        var prefix = _idBeforeTime + UntilPrefix;
        if (!restoreId.StartsWith(prefix, StringComparison.Ordinal))
            return null;
        return long.TryParse(restoreId.AsSpan(prefix.Length), CultureInfo.InvariantCulture, out var untilMs) ? untilMs : null;
    }

    /// <summary>
    /// Sets the inherited configs that this cluster's defaults would weaken, here and in <paramref name="effective"/>.
    /// Returns them as name=value.
    /// </summary>
    public List<string> KeepInherited(Dictionary<string, string?> effective)
    {
        var kept = new List<string>();
        foreach (var (name, value) in _inherited)
        {
            if (effective.GetValueOrDefault(name) is not { } current || !InheritedConfigs.MustKeep(value, current))
                continue;
            Configs[name] = value;
            effective[name] = value;
            kept.Add($"{name}={value}");
        }
        return kept;
    }

    public TopicPlan AsStandby(StandbyTopic standby)
    {
        var copy = (TopicPlan)MemberwiseClone();
        copy.Name = standby.Name;
        copy.Kind = TopicKinds.Standby;
        copy.Standby = standby;
        return copy;
    }

    public NewTopic ToNewTopic() => new(Name, Scans.Count, (short)ReplicationFactor) { Configs = Configs };
}
