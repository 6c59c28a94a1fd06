namespace Platform.Operations.Copying;

/// <summary>The topic configs whose cluster-wide defaults decide which records a topic keeps or accepts.</summary>
internal static class InheritedConfigs
{
    public static readonly string[] Names =
    [
        "cleanup.policy", "delete.retention.ms", "max.message.bytes", "message.timestamp.type",
        "min.compaction.lag.ms", "retention.bytes", "retention.ms",
    ];

    public static Dictionary<string, string> Of(IEnumerable<ConfigEntry> configs) => configs
        .Where(config => config is { Source: not (ConfigSource.DynamicTopic or ConfigSource.Default), Value: not null })
        .Where(config => Names.Contains(config.Name))
        .ToDictionary(config => config.Name, config => config.Value!);

    /// <summary>Whether the new cluster's value is another policy, or a lower limit.</summary>
    public static bool MustKeep(string saved, string current)
    {
        if (!long.TryParse(saved, CultureInfo.InvariantCulture, out var savedLimit)
            || !long.TryParse(current, CultureInfo.InvariantCulture, out var currentLimit))
            return saved != current;
        // A negative value means no limit.
        return currentLimit >= 0 && (savedLimit < 0 || savedLimit > currentLimit);
    }
}
