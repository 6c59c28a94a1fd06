using System.Collections.Immutable;
using System.Runtime.InteropServices;
using Platform.Sql.Catalog;

namespace Platform.Sql.Engine;

/// <summary>The result of applying the command topic.</summary>
internal sealed record ServiceState(SqlCatalog Catalog, ImmutableDictionary<string, QueryDeployment> Deployments, ImmutableList<string> RetiredApplications)
{
    /// <summary>A server that was down while more queries than this were terminated keeps some of their local state.</summary>
    private const int MaxRetired = 200;

    private const int MaxStatuses = 1_000;

    /// <summary>The latest commands, oldest first. Each id appears once.</summary>
    public ImmutableList<CommandStatus> Statuses { get; private init; } = [];

    public static ServiceState Empty { get; } = new(SqlCatalog.Empty, ImmutableDictionary<string, QueryDeployment>.Empty, []);

    public ServiceState Apply(CatalogCommand command)
    {
        if (command.Sequence != Catalog.Sequence)
            return this;
        var change = CatalogChange.FromJson(JsonMarshal.GetRawUtf8Value(command.Change));
        var terminated = (change.TerminatedQueries ?? []).Where(Deployments.ContainsKey).ToList();
        var retired = RetiredApplications.AddRange(terminated.Select(id => Deployments[id].ApplicationId));
        var deployments = Deployments.RemoveRange(terminated);
        if (change.Query is { } query && command.Deployment is { } deployment)
        {
            deployments = deployments.SetItem(query.Id, deployment);
            // A query from a cluster link keeps its application id, which this cluster may have used before.
            retired = retired.Remove(deployment.ApplicationId);
        }
        foreach (var id in change.ResumedQueries ?? [])
        {
            if (deployments.GetValueOrDefault(id) is { Hold: not null } held)
                deployments = deployments.SetItem(id, held with { Hold = null });
        }
        var statuses = command.Status is { } status ? Statuses.RemoveAll(earlier => earlier.Id == status.Id).Add(status) : Statuses;
        return new(Catalog.Apply(change), deployments, retired.RemoveRange(0, Math.Max(0, retired.Count - MaxRetired)))
        {
            Statuses = statuses.Count > MaxStatuses ? statuses.RemoveAt(0) : statuses,
        };
    }
}
