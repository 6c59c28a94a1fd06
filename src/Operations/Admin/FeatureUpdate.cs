using Platform.Cluster.Controller;
using Platform.Cluster.Metadata;
using Platform.Cluster.Raft;

namespace Platform.Operations.Admin;

/// <summary>An upgrade or a downgrade of feature versions (KIP-584).</summary>
/// <param name="Versions">The versions of single features.</param>
/// <param name="Release">A Kafka release, which selects the versions of all other features; or null.</param>
internal sealed record FeatureUpdate(IReadOnlyDictionary<string, short> Versions, string? Release)
{
    /// <summary>The given versions, with the metadata version of the release.</summary>
    /// <exception cref="OperationException">The release is unknown, or the metadata version is given twice.</exception>
    public Dictionary<string, short> Given()
    {
        var versions = new Dictionary<string, short>(Versions, StringComparer.Ordinal);
        if (Release is null)
            return versions;
        var version = MetadataVersion.LevelOf(Release) ?? throw OperationException.Invalid(
            $"{Release} is not a release between {MetadataVersion.NameOf(MetadataVersion.Minimum)} and "
            + MetadataVersion.NameOf(MetadataVersion.Latest));
        if (versions.TryAdd(MetadataVersion.FeatureName, version))
            return versions;
        throw OperationException.Invalid(
            $"the release version already sets {MetadataVersion.FeatureName}; specify only one of them");
    }

    /// <summary>Returns the new versions. The controller applies all of them or none.</summary>
    public async Task<Dictionary<string, short>> RunAsync(
        AdminClient admin, FeatureUpgradeType type, bool isDryRun, CancellationToken cancellation)
    {
        var versions = Given();
        if (versions.Count == 0)
            throw OperationException.Invalid("specify what to change: a release version, or the version of a feature");
        if (Release is not null)
            AddFeaturesOfRelease(versions, await admin.DescribeFeaturesAsync(cancellation), type);
        await admin.UpdateFeaturesAsync(versions, type, isDryRun, cancellation);
        return versions;
    }

    // A feature that is already past the release's version stays where it is, and a given version takes precedence.
    private static void AddFeaturesOfRelease(
        Dictionary<string, short> versions, IEnumerable<FeatureDescription> features, FeatureUpgradeType type)
    {
        var metadataVersion = versions[MetadataVersion.FeatureName];
        foreach (var feature in features.Where(static feature => SupportedFeatures.All.ContainsKey(feature.Name)))
        {
            var target = Math.Min(InitialFeatures.DefaultAt(feature.Name, metadataVersion), feature.MaxSupported);
            // A dynamic quorum cannot become static again.
            var changes = type == FeatureUpgradeType.Upgrade
                ? target > feature.FinalizedLevel
                : target < feature.FinalizedLevel && feature.Name != KRaftVersion.FeatureName;
            if (changes)
                versions.TryAdd(feature.Name, target);
        }
    }
}
