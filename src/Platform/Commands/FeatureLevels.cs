using System.Globalization;
using Platform.Cluster.Metadata;

namespace Platform.Commands;

/// <summary>The options that name levels of features.</summary>
internal static class FeatureLevels
{
    /// <summary>A level by itself.</summary>
    public static readonly Option<string[]> Feature = new("--feature", "-f")
    {
        Description = "Feature and its version, as name=version; may be repeated.",
    };

    /// <summary>metadata.version by its release.</summary>
    public static readonly Option<string?> Release = new("--release-version", "-r")
    {
        Description = "A Kafka release, such as 4.4 or 4.1-IV0. Selects metadata.version and every other feature version of that release.",
    };

    /// <summary>The levels that were given.</summary>
    /// <exception cref="CommandException">One is no level, or metadata.version is given in both ways.</exception>
    public static Dictionary<string, short> Of(ParseResult parsed)
    {
        var levels = new Dictionary<string, short>(StringComparer.Ordinal);
        foreach (var (name, value) in KeyValues.ParseAll(parsed.GetValue(Feature)))
            levels[name] = short.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var level) ? level
                : throw new CommandException($"the version of {name} must be a number, not '{value}'");
        if (parsed.GetValue(Release) is not { } release)
            return levels;
        var version = MetadataVersion.LevelOf(release)
            ?? throw new CommandException(
                $"{release} is not a release between {MetadataVersion.NameOf(MetadataVersion.Minimum)} and {MetadataVersion.NameOf(MetadataVersion.Latest)}");
        return levels.TryAdd(MetadataVersion.FeatureName, version) ? levels
            : throw new CommandException($"--release-version already sets {MetadataVersion.FeatureName}; specify only one of them");
    }
}
