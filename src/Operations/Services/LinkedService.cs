namespace Platform.Operations.Services;

/// <summary>A service that moves with a cluster link or a backup (ADR 48). The link or the restore writes a standby
/// copy of its topics, and the target's service imports that copy.</summary>
/// <param name="Name">The value in the link's config <c>services</c>. It is stored.</param>
/// <param name="Definitions">The topic from which the service imports.</param>
/// <param name="Content">What moves, for the manual.</param>
internal sealed record LinkedService(string Name, TopicKind Definitions, string Content)
{
    public static readonly LinkedService Queues = new("queues", TopicKinds.Queues,
        "Queues with their waiting, delayed and in-flight messages, their group configs and their webhooks");

    public static readonly LinkedService Queries = new("queries", TopicKinds.SqlCommands,
        "Streams, tables, types and persistent queries with their state");

    public static readonly LinkedService Connectors = new("connectors", TopicKinds.ConnectConfigs,
        "Connectors with their source offsets, except cluster links")
    {
        Progress = TopicKinds.ConnectOffsets,
        Usage = TopicKinds.ConnectStatus,
    };

    public static readonly LinkedService Dashboard = new("dashboard", TopicKinds.Dashboard,
        "Mutes, lag thresholds and workload types")
    {
        KeyPrefixes = [.. DashboardSettings.All.Select(kind => $"{kind}/")],
    };

    public static readonly IReadOnlyList<LinkedService> All = [Queues, Queries, Connectors, Dashboard];

    /// <summary>A topic whose copy must never be ahead of the mirror topics.</summary>
    public TopicKind? Progress { get; init; }

    /// <summary>A topic whose <see cref="UsedTopic"/> records a link copies, so that the import can check those
    /// topics. The import takes nothing from it.</summary>
    public TopicKind? Usage { get; init; }

    /// <summary>The starts of the keys that move. Null means all records.</summary>
    public IReadOnlyList<string>? KeyPrefixes { get; init; }

    /// <summary>The topics of which a link keeps a standby copy.</summary>
    public IEnumerable<TopicKind> Kinds => new[] { Definitions, Progress, Usage }.OfType<TopicKind>();

    /// <summary>Whether a link copies the record with this key from a topic of that kind.</summary>
    public bool Moves(TopicKind kind, string key)
    {
        var prefixes = kind == Usage ? [UsedTopic.KeyPrefix] : KeyPrefixes;
        return prefixes?.Any(prefix => key.StartsWith(prefix, StringComparison.Ordinal)) ?? true;
    }

    /// <summary>Starts the names of all standby copies of a kind, so that one ACL covers them.</summary>
    public static string StandbyPrefix(TopicKind kind) => TopicKinds.Standby.NameFor($"{kind.Id}.");

    /// <summary>The service that has topics of a kind, or null.</summary>
    public static LinkedService? Of(TopicKind? kind) => All.FirstOrDefault(service => service.Kinds.Contains(kind));
}
