using Platform.Operations.Explanations;
using Platform.Operations.Explanations.Lag;
using Platform.Operations.Monitoring;

namespace Platform.Operations.Diagnosis;

/// <summary>
/// Explains the lag of a group by the connector, query or queue that owns it. Users cannot start the consumers of such
/// a group, and deleting it would lose its owner's position.
/// </summary>
internal static class GroupOwners
{
    private const string RuleId = "owner-not-running";

    /// <summary>Returns null unless the group has an owner that does not consume.</summary>
    public static Explanation? Explain(ClusterSnapshot snapshot, GroupState group) =>
        group.MinLag > 0 && OwnerOf(snapshot, group) is { } owner
            ? new Explanation([new Cause(RuleId, owner.Cause, owner.NextStep, Share: 1)], [])
            : null;

    /// <summary>Replaces the cause and the advice of a lag finding if the group's owner explains the lag.</summary>
    public static Finding Attribute(ClusterSnapshot snapshot, Finding lag)
    {
        if (snapshot.Group(lag.Subject) is not { } group || OwnerOf(snapshot, group) is not { } owner)
            return lag;
        var expiry = lag.Level == HealthLevel.AtRisk ? " Retention will soon delete unconsumed records." : "";
        var records = Words.Count(group.MinLag, "record");
        return lag with
        {
            Summary = $"Group {group.GroupId} has a lag of {records}. {owner.Cause}{expiry}",
            NextStep = owner.NextStep,
            Path = owner.Path,
            Question = null,
            CauseKey = owner.FindingKey,
        };
    }

    private static Owner? OwnerOf(ClusterSnapshot snapshot, GroupState group)
    {
        var id = group.GroupId;
        var services = snapshot.Services;
        if (services.Connectors?.Items?.FirstOrDefault(connector => connector.Group == id) is { } sink)
            return Of(sink);
        if (services.Queries?.Items?.FirstOrDefault(query => query.ConsumerGroupId == id) is { } query)
            return Of(query);
        if (services.Queues?.Items?.FirstOrDefault(queue => queue.Name == id) is { } queue)
            return Of(queue, IsIdle(group, snapshot.Limits));
        if (group.HasConsumers)
            return null;

        // Without the service's list, the name is the only evidence of an owner.
        if (services.Connectors?.Items is null && ServiceGroups.SinkOf(id) is { } name)
        {
            return new Owner($"By its name, it belongs to the sink connector {name}, which does not consume.",
                "Check the Connect workers, and run 'platform connectors describe'.", ClusterPath.Group(id));
        }
        if (services.Queries?.Items is null && ServiceGroups.IsOfSqlServer(id))
        {
            return new Owner("By its name, it belongs to a SQL query, which does not consume.",
                "Check the SQL servers, and run SHOW QUERIES.", ClusterPath.Group(id));
        }
        return null;
    }

    private static Owner? Of(ConnectorFacts sink)
    {
        if (sink.State is not (ConnectorFacts.Paused or ConnectorFacts.Stopped))
            return Of(ConnectorRule.ProblemOf(sink));
        var state = sink.State == ConnectorFacts.Paused ? "paused" : "stopped";
        return new Owner($"Connector {sink.Name} is {state}.", "Resume the connector.",
            ClusterPath.Connector(sink.Name));
    }

    private static Owner? Of(QueryFacts query) => query.State switch
    {
        // A failover pauses a query whose results would be wrong.
        QueryFacts.Paused => new Owner($"SQL query {query.Id} is paused.",
            "Resume the query, unless its page or EXPLAIN has a warning.", ClusterPath.SqlQuery(query.Id)),
        QueryFacts.Unresponsive => new Owner($"A server of SQL query {query.Id} does not respond.",
            "Check the SQL servers.", ClusterPath.SqlQuery(query.Id)),
        _ => Of(FailedQueryRule.ProblemOf(query)),
    };

    // The members of a queue's group are REST proxies, which stay for a while after the last worker has gone.
    private static bool IsIdle(GroupState queue, AlertLimits limits) =>
        !queue.HasConsumers || queue.IsStalled(limits.Standstill)
        || queue.Partitions.All(one => one.MinLag == 0 || queue.SampledAtMs - one.MovedAtMs >= CommitCadence.RareMs);

    private static Owner? Of(QueueFacts queue, bool isIdle) => queue.WebhookState is null && isIdle
        ? new Owner($"No worker receives the messages of queue {queue.Name}.",
            "Start its workers, or delete the queue if it is no longer used.", ClusterPath.Queue(queue.Name))
        : Of(QueueRule.WebhookProblemOf(queue));

    private static Owner? Of(Finding? problem) =>
        problem is null ? null : new Owner(problem.Summary, problem.NextStep, problem.Path, problem.Key);

    private sealed record Owner(string Cause, string NextStep, string Path, string? FindingKey = null);
}
