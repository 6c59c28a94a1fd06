using System.IO.Enumeration;
using Platform.Client.Metadata;

namespace Platform.Operations.Services;

/// <summary>Tells which topics and groups of a cluster belong to services: those with default names, and those that
/// services have declared. Immutable.</summary>
internal sealed class ServiceCatalog
{
    private static readonly Dictionary<string, TopicKind> DefaultTopics =
        TopicKinds.All.SelectMany(kind => kind.Names, (kind, name) => (name, kind)).ToDictionary();

    private static readonly KeyValuePair<string, TopicKind>[] Patterns =
        [.. DefaultTopics.Where(topic => topic.Key.Contains('*'))];

    private static readonly HashSet<string> DefaultGroups = [.. GroupKind.All.SelectMany(kind => kind.Names)];

    private readonly Dictionary<string, TopicKind> _topics = [];
    private readonly HashSet<string> _groups = [];

    /// <summary>Ignores a declaration whose topic no longer exists, because a user may have reused the name.</summary>
    public ServiceCatalog(IReadOnlyDictionary<string, Declaration> declarations, IEnumerable<TopicMetadata> topics)
    {
        var names = topics.Where(topic => topic.Id != Uuid.Zero).ToLookup(topic => $"{topic.Id}", topic => topic.Name);
        foreach (var (key, declaration) in declarations)
        {
            if (names[declaration.TopicId].FirstOrDefault() is not { } topic)
                continue;
            if (key.StartsWith(Declaration.GroupPrefix, StringComparison.Ordinal))
                _groups.Add(key[Declaration.GroupPrefix.Length..]);
            else if (key == Declaration.TopicPrefix + topic && TopicKinds.Find(declaration.Kind) is { } kind)
                _topics[topic] = kind;
        }
    }

    /// <summary>The catalog of a cluster without declarations.</summary>
    public static ServiceCatalog Defaults { get; } = new(new Dictionary<string, Declaration>(), []);

    /// <summary>Reads the declarations of these topics. Returns the defaults if there are none to read.</summary>
    public static Task<ServiceCatalog> ReadAsync(
        AdminClient admin, IReadOnlyList<TopicMetadata> topics, CancellationToken cancellation) =>
        new CatalogReader(admin).ReadAsync(topics, cancellation);

    /// <summary>By convention, a name that starts with _ is not an application's, whichever service has it.</summary>
    public static bool IsReserved(string name) => name.StartsWith('_');

    /// <summary>Null for a topic that no service has declared.</summary>
    public TopicKind? KindOf(string topic) => NamedKindOf(topic)
        ?? Array.Find(Patterns, pattern => FileSystemName.MatchesSimpleExpression(pattern.Key, topic, false)).Value;

    /// <summary>The kind of a topic that only a declaration reveals, or null.</summary>
    public TopicKind? DeclaredKindOf(string topic) => Defaults.KindOf(topic) is null ? KindOf(topic) : null;

    /// <summary>The declared topic of a kind if there is exactly one, and otherwise the default name.</summary>
    public string TopicOf(TopicKind kind) =>
        _topics.Where(topic => topic.Value == kind).ToList() is [var only] ? only.Key : kind.DefaultName;

    /// <summary>Whether lists hide the topic. No pattern is matched, because pages ask for every topic.</summary>
    public bool IsHidden(string topic) => IsReserved(topic) || NamedKindOf(topic) is { IsListed: false };

    /// <summary>Whether a server owns the topic, rather than an application. Bulk actions leave it alone.</summary>
    public bool IsOfServer(string topic) =>
        IsReserved(topic) || (KindOf(topic) is { } kind && kind != TopicKinds.TaskPositions);

    public bool IsHiddenGroup(string groupId) => IsReserved(groupId)
        ? GroupKind.QueryOf(groupId) is null
        : DefaultGroups.Contains(groupId) || _groups.Contains(groupId);

    /// <summary>Whether a link may copy a topic that matches this pattern. Hidden topics hold the state of the source's
    /// own servers, and some have passwords, so * does not select them.</summary>
    public bool MayLink(string topic, string pattern)
    {
        if (!IsReserved(topic))
            return pattern == topic || !IsHidden(topic);
        var isOfLinks = KindOf(topic)?.Owner == TopicKinds.LinkReports.Owner;
        return IsReserved(pattern) && !isOfLinks && topic != TopicKinds.Catalog.DefaultName;
    }

    public bool HasSameDeclarations(ServiceCatalog other) =>
        _groups.SetEquals(other._groups) && _topics.ToHashSet().SetEquals(other._topics);

    private TopicKind? NamedKindOf(string topic) =>
        DefaultTopics.GetValueOrDefault(topic) ?? _topics.GetValueOrDefault(topic);
}
