using System.Collections.Concurrent;
using Platform.Client.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Connectors.Links;

/// <summary>What the loops of one task share.</summary>
internal sealed class LinkState(LinkSettings settings) : IAsyncDisposable
{
    /// <summary>Limits the size of a report.</summary>
    public const int MaxWarnings = 50;

    private readonly int _tasks = int.Parse(
        settings.Config.Values.GetValueOrDefault(ClusterLinkConnector.TaskCount, "1"), CultureInfo.InvariantCulture);

    public LinkSettings Settings => settings;

    public AdminClient Source { get; } = new(settings.Source);

    public AdminClient Target { get; } = new(settings.Target);

    /// <summary>The reports of this link when the task started, by subject.</summary>
    public IReadOnlyDictionary<string, LinkReport> EarlierReports { get; set; } = new Dictionary<string, LinkReport>();

    /// <summary>The mirror topics of this task, by name.</summary>
    public ConcurrentDictionary<string, LinkedTopic> Topics { get; } = new();

    /// <summary>The unexpected differences that belong to no mirror topic, by the check that finds them.</summary>
    public ConcurrentDictionary<string, IReadOnlyList<Difference>> Problems { get; } = new();

    /// <summary>
    /// False until the first refresh, and once all mirror topics of the link have stopped. The target is then on its
    /// own, and a source that returns must not change it.
    /// </summary>
    public bool IsFollowing { get; set; }

    /// <summary>The mirror topics of all tasks of the link, including the stopped ones.</summary>
    public IReadOnlyList<MirrorTopic> Mirrors { get; set; } = [];

    /// <summary>The target's topics that are not among <see cref="Mirrors"/>.</summary>
    public IReadOnlyCollection<string> OtherTopics { get; set; } = [];

    /// <summary>The link's copies of service topics, which are among <see cref="OtherTopics"/>.</summary>
    public IReadOnlyList<StandbyTopic> Standbys { get; set; } = [];

    /// <summary>The source's topics at the last refresh.</summary>
    public SourceTopics SourceTopics { get; set; } = new(settings, [], ServiceCatalog.Defaults);

    /// <summary>The selected topics of this task that it has failed to create.</summary>
    public int UncopiedTopics { get; set; }

    /// <summary>The start of the last complete copy of the schemas, or 0. Null unless this task copies them.</summary>
    public long? SchemasCopiedMs { get; set; }

    /// <summary>A digest of the two registries while no id of the source has another schema in the target.</summary>
    public string? SeparateRegistries { get; set; }

    /// <summary>Why the records wait for the registries; null if they do not.</summary>
    public string? SchemaHold { get; set; }

    public int Tasks => _tasks;

    public bool Owns(string topic) => LinkAdmin.TaskOf(topic, _tasks) == settings.Context.TaskId;

    /// <summary>Replaces the reported differences of the registries. Only the first task compares all of them.</summary>
    public void Report(SchemaComparison schemas)
    {
        if (settings.Context.TaskId == 0)
            Problems["schema conflicts"] = [.. schemas.Differences.Union(schemas.Collisions)];
    }

    /// <summary>The ACLs and quotas that the link may change, given a listing of the source's topics.</summary>
    public AccessScope ScopeOf(SourceTopics source) => source.ScopeFor(
        source.Selected.Union(Mirrors.Select(topic => topic.Name)), OtherTopics, Standbys);

    public async ValueTask DisposeAsync()
    {
        await Source.DisposeAsync();
        await Target.DisposeAsync();
    }
}
