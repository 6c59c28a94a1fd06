using System.Collections.Immutable;
using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;
using Platform.Cluster.Transactions;

namespace Platform.Cluster.Controller;

/// <summary>Levels that a new cluster begins at (KIP-1022).</summary>
public static class InitialFeatures
{
    /// <summary>No wish: everything is as new as this node.</summary>
    public static readonly ImmutableDictionary<string, short> Newest = ImmutableDictionary<string, short>.Empty;

    // From which metadata.version on Kafka turns a feature on by itself, the newest level first.
    private static readonly (string Name, short Level, short SinceMetadataVersion)[] Defaults =
    [
        (EligibleLeaderReplicasVersion.FeatureName, EligibleLeaderReplicasVersion.Latest, 26),
        (TransactionVersion.FeatureName, TransactionVersion.Latest, 24),
        (GroupVersions.Consumer, GroupVersions.LatestConsumer, 22),
        (GroupVersions.Share, GroupVersions.LatestShare, 33),
        (GroupVersions.Share, 1, 29),
        (GroupVersions.Streams, GroupVersions.LatestStreams, 29),
    ];

    /// <summary>The version that a feature has by default in the release of a metadata.version; 0 when it is disabled there.</summary>
    public static short DefaultAt(string feature, short metadataVersion)
    {
        // Not among the defaults of a new cluster: there the way it is formatted decides.
        if (feature == KRaftVersion.FeatureName)
            return metadataVersion >= MetadataVersion.WithDynamicQuorum ? KRaftVersion.Latest : (short)0;
        return Array.Find(Defaults, entry => entry.Name == feature && metadataVersion >= entry.SinceMetadataVersion).Level;
    }

    /// <summary>The records that begin a cluster with these levels; what is not named gets what is usual at its
    /// metadata.version.</summary>
    /// <exception cref="FormatException">A feature or level is unknown, or needs another one.</exception>
    public static IReadOnlyList<IMetadataRecord> Records(IReadOnlyDictionary<string, short> wanted)
    {
        foreach (var (name, level) in wanted)
            if (Problem(name, level) is { } problem)
                throw new FormatException(problem);
        var version = wanted.GetValueOrDefault(MetadataVersion.FeatureName, MetadataVersion.Latest);
        var others = Defaults.Select(feature => (feature.Name,
            Level: wanted.GetValueOrDefault(feature.Name, version >= feature.SinceMetadataVersion ? feature.Level : (short)0)))
            .Where(static feature => feature.Level > 0).DistinctBy(static feature => feature.Name).ToList();
        if (version < MetadataVersion.WithEligibleLeaderReplicas
            && others.Exists(static feature => feature.Name == EligibleLeaderReplicasVersion.FeatureName))
            throw new FormatException($"{EligibleLeaderReplicasVersion.FeatureName} needs {MetadataVersion.FeatureName} "
                + $"{MetadataVersion.WithEligibleLeaderReplicas} or later, not {version}");
        return [Level(MetadataVersion.FeatureName, version), .. others.Select(feature => Level(feature.Name, feature.Level))];
    }

    /// <summary>What of a formatted disk counts here: Kafka's own tool names features, too, that need no level here.</summary>
    /// <exception cref="FormatException">A level is not supported by this node.</exception>
    public static IReadOnlyList<IMetadataRecord> Supported(IEnumerable<IMetadataRecord> formattedWith)
    {
        var records = formattedWith.Where(static record => record is not FeatureLevelRecord feature
            || (feature.Name != KRaftVersion.FeatureName && SupportedFeatures.All.ContainsKey(feature.Name))).ToList();
        foreach (var feature in records.OfType<FeatureLevelRecord>())
            if (Problem(feature.Name, feature.FeatureLevel) is { } problem)
                throw new FormatException(problem);
        return records;
    }

    private static string? Problem(string name, short level) =>
        !SupportedFeatures.All.TryGetValue(name, out var range)
            ? $"feature {name} is unknown; the known features are {string.Join(", ", SupportedFeatures.All.Keys)}"
            : level < range.Min || level > range.Max
            ? $"version {level} of {name} is not supported; the supported versions are {range.Min} to {range.Max}" : null;

    private static FeatureLevelRecord Level(string name, short level) => new() { Name = name, FeatureLevel = level };
}
