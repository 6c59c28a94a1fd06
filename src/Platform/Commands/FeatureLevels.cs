using System.Globalization;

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
    /// <exception cref="CommandException">A version is not a number.</exception>
    public static FeatureUpdate Of(ParseResult parsed)
    {
        var levels = new Dictionary<string, short>(StringComparer.Ordinal);
        foreach (var (name, value) in KeyValues.ParseAll(parsed.GetValue(Feature)))
            levels[name] = short.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out var level) ? level
                : throw new CommandException($"the version of {name} must be a number, not '{value}'");
        return new FeatureUpdate(levels, parsed.GetValue(Release));
    }
}
