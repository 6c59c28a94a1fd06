using Platform.Cluster.Metadata;

namespace Platform.Commands;

/// <summary>`platform features`: the levels that the whole cluster works at (KIP-584).</summary>
internal static class FeaturesCommand
{
    private static readonly Option<bool> DryRun = new("--dry-run") { Description = "Validate the change without applying it." };
    private static readonly Option<bool> Unsafe = new("--unsafe")
    {
        Description = "Request an unsafe downgrade. As in Kafka, the controller still rejects one that would lose metadata.",
    };

    /// <summary>The noun with its verbs.</summary>
    public static Command Create() => new("features", "Describe, upgrade and downgrade feature versions.")
    {
        ClientCommand.ForAdmin("describe", "Show the finalized and the supported feature versions.", DescribeAsync),
        ClientCommand.ForAdmin("upgrade", "Upgrade feature versions. Upgrade the software of every node first.",
            (admin, parsed, output, cancellation) =>
                UpdateAsync(admin, parsed, output, FeatureUpgradeType.Upgrade, cancellation), FeatureLevels.Feature, FeatureLevels.Release, DryRun),
        ClientCommand.ForAdmin("downgrade", "Downgrade feature versions.", (admin, parsed, output, cancellation) => UpdateAsync(
            admin, parsed, output, parsed.GetValue(Unsafe)
                ? FeatureUpgradeType.UnsafeDowngrade : FeatureUpgradeType.SafeDowngrade, cancellation),
            FeatureLevels.Feature, FeatureLevels.Release, DryRun, Unsafe),
    };

    private static async Task DescribeAsync(
        AdminClient admin, ParseResult parsed, Output output, CancellationToken cancellation)
    {
        var features = await admin.DescribeFeaturesAsync(cancellation);
        output.Rows(features, ("FEATURE", f => f.Name), ("LEVEL", f => Level(f, f.FinalizedLevel)),
            ("LEAST", f => Level(f, f.MinSupported)), ("HIGHEST", f => Level(f, f.MaxSupported)));
    }

    private static string Level(FeatureDescription feature, short level) =>
        feature.Name == MetadataVersion.FeatureName && level > 0 ? $"{level} ({MetadataVersion.NameOf(level)})" : $"{level}";

    private static async Task UpdateAsync(AdminClient admin, ParseResult parsed, Output output, FeatureUpgradeType type,
        CancellationToken cancellation)
    {
        var isDryRun = parsed.GetValue(DryRun);
        var levels = await FeatureLevels.Of(parsed).RunAsync(admin, type, isDryRun, cancellation);
        output.Done((isDryRun ? "would be accepted: " : "done: ")
            + string.Join(", ", levels.Select(level => $"{level.Key}={level.Value}")), new { Levels = levels, isDryRun });
    }
}
