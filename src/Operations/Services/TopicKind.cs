namespace Platform.Operations.Services;

/// <summary>What the records of a service topic are, which decides how backups treat it.</summary>
internal enum TopicRole
{
    /// <summary>What users have defined. Nothing can recreate it.</summary>
    Definition,

    /// <summary>Where applications continue. A backup must not have more progress than data.</summary>
    Progress,

    /// <summary>Reports and logs. The service works without the earlier ones.</summary>
    Transient,

    /// <summary>State that would be wrong in another cluster, such as producer ids or remote segments.</summary>
    Local,
}

/// <summary>The declaration of a kind of service topic. <see cref="TopicKinds"/> has all of them.</summary>
/// <param name="id">Stored in the catalog's topic and in backups, so it never changes.</param>
/// <param name="owner">The service, as the subject of a sentence.</param>
/// <param name="role">What the records are.</param>
/// <param name="names">The default names, in which * matches any text.</param>
internal sealed class TopicKind(string id, string owner, TopicRole role, params string[] names)
{
    public string Id => id;

    public string Owner => owner;

    public TopicRole Role => role;

    public IReadOnlyList<string> Names => names;

    public string DefaultName => names[0];

    /// <summary>The config that gives the topic another name, or null.</summary>
    public string? NameConfig { get; init; }

    /// <summary>Whether records can contain credentials. <see cref="StoredSecrets"/> recognizes them.</summary>
    public bool HasSecrets { get; init; }

    /// <summary>Null if the number depends on a config, or on other topics.</summary>
    public int? Partitions { get; init; } = 1;

    public string CleanupPolicy { get; init; } = "compact";

    /// <summary>The other configs of a new topic, as name=value.</summary>
    public IReadOnlyList<string> Configs { get; init; } = [];

    /// <summary>Whether the owner only warns of other partitions or another policy, as its releases ran so.</summary>
    public bool ToleratesOtherLayout { get; init; }

    /// <summary>The ACL operations that the owner needs. Brokers need none.</summary>
    public IReadOnlyList<AclOperation> Operations { get; init; } =
        [AclOperation.Create, AclOperation.Read, AclOperation.Write, AclOperation.DescribeConfigs];

    /// <summary>Whether lists and links treat it as a topic of the user, who reads it or whose job needs it.</summary>
    public bool IsListed { get; init; }

    /// <summary>Whether a running server starts queries or connectors when it reads the records.</summary>
    public bool StartsWork { get; init; }

    /// <summary>Whether a restore may fill the topic if it exists but has never had a record.</summary>
    public bool MayBeFilled { get; init; }

    /// <summary>The default name with a service id or an application id in place of the *.</summary>
    public string NameFor(string serviceId) => DefaultName.Replace("*", serviceId, StringComparison.Ordinal);
}
