namespace Platform.Backup.Creating;

/// <summary>The options of <c>platform backup create</c>.</summary>
internal sealed record BackupOptions(BackupScope Scope, string SchemasTopic)
{
    /// <summary>Copies all records again instead of reusing the files of earlier backups.</summary>
    public bool IsFull { get; init; }

    /// <summary>The <see cref="Scope"/> as the user's options, in a fixed order; null for a whole cluster.</summary>
    public string? Selection { get; init; }

    /// <summary>True if the user has named <see cref="SchemasTopic"/>. A cluster without a registry lacks the default one.</summary>
    public bool RequiresSchemasTopic { get; init; }

    /// <summary>Accepts a cluster that has the id of the earlier backups, but not their topics.</summary>
    public bool IsNewCluster { get; init; }

    /// <summary>The number of backups to keep, including the new one; null keeps all.</summary>
    public int? Keep { get; init; }
}
