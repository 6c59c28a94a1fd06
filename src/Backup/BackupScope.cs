using System.IO.Enumeration;

namespace Platform.Backup;

/// <summary>The parts of a cluster besides its topics.</summary>
internal enum ClusterPart
{
    GroupOffsets,
    Schemas,
    Acls,
    Quotas,
    Users,
    ClusterConfigs,
}

/// <summary>What a backup or a restore includes. Topic patterns can contain * and ?.</summary>
internal sealed record BackupScope(IReadOnlyList<string> Topics, IReadOnlyList<string> ExcludedTopics, IReadOnlyCollection<ClusterPart> ExcludedParts)
{
    public bool HasChosenTopics => Topics.Count > 0;

    public bool Includes(ClusterPart part) => !ExcludedParts.Contains(part);

    /// <summary>The schema registry's topic is included with any choice of topics, because their records refer to it.</summary>
    public bool IncludesTopic(string topic, string schemasTopic)
    {
        if (ExcludedTopics.Any(pattern => Matches(pattern, topic)))
            return false;
        if (topic == schemasTopic)
            return Includes(ClusterPart.Schemas);
        // The charts can take a gigabyte, and no recovery needs them.
        if (!HasChosenTopics)
            return topic != TopicKinds.DashboardHistory.DefaultName;
        return Topics.Any(pattern => Matches(pattern, topic));
    }

    /// <summary>The first of <see cref="Topics"/> that matches none of the names, or null.</summary>
    public string? FindUnmatched(IEnumerable<string> names) => FirstUnmatched(Topics, names);

    /// <summary>The first of <see cref="ExcludedTopics"/> that matches none of the names, or null.</summary>
    public string? FindUnusedExclusion(IEnumerable<string> names) => FirstUnmatched(ExcludedTopics, names);

    public static bool Matches(string pattern, string topic) => FileSystemName.MatchesSimpleExpression(pattern, topic, ignoreCase: false);

    private static string? FirstUnmatched(IEnumerable<string> patterns, IEnumerable<string> names) =>
        patterns.FirstOrDefault(pattern => !names.Any(name => Matches(pattern, name)));
}
