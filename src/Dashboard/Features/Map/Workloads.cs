using Platform.Api.Queues;
using Platform.Dashboard.Features.Connectors;
using Platform.Dashboard.Features.Sql;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Dashboard.Features.Map;

/// <summary>The connectors, queries and queues of a cluster. A null list is unknown or not configured.</summary>
internal sealed record Workloads(
    IReadOnlyList<ConnectorStatus>? Connectors = null, SqlOverview? Sql = null,
    IReadOnlyList<QueueDescription>? Queues = null)
{
    public IEnumerable<SqlQuery> Queries => Sql?.Queries.Where(query => query.IsPersistent) ?? [];

    /// <summary>The connectors whose worker uses this cluster.</summary>
    public IEnumerable<ConnectorStatus> ConnectorsIn(ClusterSnapshot cluster) =>
        Connectors?.Where(connector => connector.IsIn(cluster)) ?? [];

    /// <summary>The connector, query or queue that a group belongs to, by group id.</summary>
    public Dictionary<string, FlowNode> GroupOwners(ClusterSnapshot cluster)
    {
        var owners = new Dictionary<string, FlowNode>(StringComparer.Ordinal);
        // The id names the query even while the SQL server is unavailable.
        foreach (var group in cluster.Groups)
            if (GroupKind.QueryOf(group.GroupId) is { } query)
                owners[group.GroupId] = new(FlowKind.Query, query);
        foreach (var query in Queries)
            if (query.ConsumerGroupId is { } groupId)
                owners[groupId] = new(FlowKind.Query, query.Id);
        foreach (var connector in ConnectorsIn(cluster))
            if (connector.Group is { } groupId)
                owners[groupId] = new(FlowKind.Connector, connector.Name);
        foreach (var queue in Queues ?? [])
            owners[queue.QueueName] = new(FlowKind.Queue, queue.QueueName);
        return owners;
    }
}
