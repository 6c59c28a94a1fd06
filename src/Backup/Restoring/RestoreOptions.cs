namespace Platform.Backup.Restoring;

/// <summary>The options of <c>platform backup restore</c>.</summary>
internal sealed record RestoreOptions(BackupScope Scope)
{
    /// <summary>The number of the backup; null for the latest.</summary>
    public int? Number { get; init; }

    /// <summary>New topic names, by the names in the backup.</summary>
    public IReadOnlyDictionary<string, string> NewNames { get; init; } = new Dictionary<string, string>();

    /// <summary>Each partition ends before its first record with a later timestamp.</summary>
    public long? UntilMs { get; init; }

    /// <summary>The age, such as 2h, from which <see cref="UntilMs"/> was calculated. A repeated command keeps the time of the first one.</summary>
    public string? UntilAge { get; init; }

    public int? ReplicationFactor { get; init; }

    /// <summary>Topic configs that replace those in the backup. An empty value removes the config.</summary>
    public IReadOnlyDictionary<string, string> Configs { get; init; } = new Dictionary<string, string>();

    public bool IsDryRun { get; init; }
}

/// <summary>What a restore has written, or would write.</summary>
internal sealed record RestoreResult(
    int Backup, IReadOnlyList<RestoredTopic> Topics, int Groups, bool HasSchemas, int Acls, int Quotas, IReadOnlyList<string> UsersWithoutPassword)
{
    /// <summary>What has become of each queue, query and connector that a running service has imported.</summary>
    public IReadOnlyList<string> Services { get; init; } = [];
}

internal sealed record RestoredTopic(string Name, string Source, int Partitions, int ReplicationFactor, long Bytes);
