namespace Platform.Cluster.Configuration;

/// <summary>What <c>cordoned.log.dirs</c> of a broker may name (KIP-1066).</summary>
public static class CordonedDirectories
{
    private const string All = "*";

    /// <summary>What is wrong with the list, to be read after its name; null when nothing is.</summary>
    /// <param name="cordoned">The directories that shall take no new replicas.</param>
    /// <param name="logDirs">The directories that the broker has.</param>
    public static string? Problem(IReadOnlyList<string> cordoned, IReadOnlyList<string> logDirs)
    {
        if (cordoned.Contains(All))
            return cordoned.Count == 1 ? null : "cannot combine * with directories; * alone selects all log directories";
        var known = logDirs.Select(Normal).ToHashSet(StringComparer.Ordinal);
        var unknown = cordoned.Where(path => !known.Contains(Normal(path))).ToList();
        return unknown.Count == 0 ? null
            : $"lists {string.Join(", ", unknown)}, which is not a log directory of this broker. Use {string.Join(", ", logDirs)}, or * for all";
    }

    private static string Normal(string path) => Path.TrimEndingDirectorySeparator(Path.GetFullPath(path));
}
