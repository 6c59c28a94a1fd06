using System.Collections.Immutable;
using Platform.Operations.Health;

namespace Platform.Dashboard.Live;

/// <summary>One of the clusters that a dashboard shows.</summary>
/// <param name="Options">What is set for it, such as its name and colour.</param>
/// <param name="Monitor">How it is.</param>
internal sealed record ListedCluster(DashboardOptions Options, ClusterMonitor Monitor);

/// <summary>The clusters that a dashboard shows, for the pages of each of them.</summary>
internal sealed class ClusterDirectory
{
    /// <summary>All of them, the first being where the dashboard opens.</summary>
    public ImmutableList<ListedCluster> All { get; private set; } = [];

    /// <summary>Adds one.</summary>
    public void Add(ListedCluster cluster) => All = All.Add(cluster);
}
