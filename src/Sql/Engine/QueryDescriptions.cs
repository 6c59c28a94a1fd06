using System.Text.Json.Nodes;
using Platform.Client;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Planning.Bounded;
using Platform.Sql.Syntax;
using Platform.Sql.Types;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Answers SHOW QUERIES and EXPLAIN. States, counters and errors are collected from all servers.</summary>
internal sealed class QueryDescriptions(SqlEngine engine, ServiceState state, SqlSession session)
{
    private static readonly TimeSpan LagTimeout = TimeSpan.FromSeconds(1);

    /// <summary>For each server, the statuses of its queries by their ids, or null if it did not respond. The servers are asked once.</summary>
    private Dictionary<string, Dictionary<string, QueryStatus>?>? _statusesByServer;

    /// <summary>Returns a warning if a query that writes to the topic is not running.</summary>
    public async Task<string?> WhyStaleAsync(string topic, CancellationToken cancellation)
    {
        foreach (var query in state.Catalog.Queries.Values)
        {
            if (query.Kind == QueryKind.SourceTable || query.Sink.Topic != topic)
                continue;
            if (await StoppedStateOfAsync(query, cancellation) is { } stopped)
                return $"The result may be stale, because the query {query.Id} is in the state {stopped}.";
        }
        return null;
    }

    public async Task<JsonObject> ListAsync(bool isExtended, CancellationToken cancellation)
    {
        if (isExtended)
        {
            var descriptions = new JsonArray();
            foreach (var query in state.Catalog.Queries.Values)
                descriptions.Add(await DescribeAsync(query, cancellation));
            return Entities.Of("query_descriptions", "queryDescriptions", descriptions);
        }
        var summaries = await SummarizeAsync(state.Catalog.Queries.Values, cancellation);
        foreach (var query in engine.ClientQueries.VisibleTo(session.Caller))
            summaries.Add(Summary(query.Id, query.Text, "PUSH", [QueryStatus.Running], sink: null));
        return Entities.Of("queries", "queries", summaries);
    }

    public async Task<JsonArray> SummarizeAsync(IEnumerable<QueryDefinition> queries, CancellationToken cancellation)
    {
        var summaries = new JsonArray();
        foreach (var query in queries)
        {
            var statuses = await StatusesOfAsync(query, cancellation);
            string[] states = [.. statuses.Values.Select(static status => status.State)];
            var summary = Summary(query.Id, query.StatementText, "PERSISTENT", states, query.Sink);
            AddRecords(summary, statuses.Values);
            summaries.Add(summary);
        }
        return summaries;
    }

    public async Task<JsonObject> ExplainAsync(Explain explain, CancellationToken cancellation) =>
        Entities.Of("queryDescription", "queryDescription", await DescriptionOfAsync(explain, cancellation));

    // A query with a server that does not respond is not known to be healthy.
    private static string WorstOf(IEnumerable<string> states) =>
        ((string[])[QueryStatus.Error, QueryStatus.Unresponsive, QueryStatus.Paused]).FirstOrDefault(states.Contains) ?? QueryStatus.Running;

    private static void AddRecords(JsonObject query, IEnumerable<QueryStatus> statuses)
    {
        var counts = statuses.Select(static status => status.Records).OfType<QueryRecords>().ToList();
        if (counts.Count == 0)
            return;
        var total = counts.Aggregate(static (sum, next) => sum.Plus(next));
        query["records"] = JsonSerializer.SerializeToNode(total, JsonSerializerOptions.Web);
    }

    private static JsonObject Summary(string id, string text, string type, string[] states, SourceDefinition? sink) => new()
    {
        ["queryString"] = text,
        ["sinks"] = Entities.ArrayOf(sink is null ? [] : (string[])[sink.Name]),
        ["sinkKafkaTopics"] = Entities.ArrayOf(sink is null ? [] : (string[])[sink.Topic]),
        ["id"] = id,
        ["statusCount"] = new JsonObject(states.CountBy(static one => one).Select(static count => KeyValuePair.Create(count.Key, (JsonNode?)count.Value))),
        ["queryType"] = type,
        ["state"] = WorstOf(states),
    };

    private static JsonObject Describe(QueryPlan plan, string text, string topology) => new()
    {
        ["statementText"] = text,
        ["windowType"] = plan.ResultWindow?.Type.ToString().ToUpperInvariant(),
        ["fields"] = Entities.FieldsOf(plan.Columns),
        ["sources"] = Entities.ArrayOf(plan.Sources.Select(static source => source.Name)),
        ["sinks"] = new JsonArray(),
        ["topology"] = topology,
        ["executionPlan"] = ExecutionPlanText.Of(plan),
        ["queryErrors"] = new JsonArray(),
        ["tasksMetadata"] = new JsonArray(),
    };

    private async Task<JsonObject> DescriptionOfAsync(Explain explain, CancellationToken cancellation)
    {
        if (explain.QueryId is { } id)
        {
            return await DescribeAsync(state.Catalog.Queries.GetValueOrDefault(id)
                ?? throw new SqlException($"No query has the id {id}. SHOW QUERIES lists the ids.", explain.Position), cancellation);
        }
        var statement = explain.Statement!;
        if (statement is SelectStatement bounded && BoundedQuery.Handles(bounded.Query, state.Catalog))
        {
            await using var planner = new BoundedPlanner(engine, session, bounded.Query);
            return await planner.ExplainAsync(statement.Text, cancellation);
        }
        if (statement is SelectStatement select)
        {
            var query = QueryCompiler.Compile(select.Query, state.Catalog, session.Settings, static _ => { });
            var topology = (query as StreamingQuery)?.BuildTopology("explain", engine.Services.Registry, static _ => { }).Describe();
            var description = Describe(query.Plan, statement.Text, topology ?? "");
            description["fields"] = Entities.FieldsOf(query.Columns);
            description["resultType"] = query.Plan.ResultKind.ToString().ToUpperInvariant();
            description["keyColumns"] = Entities.ArrayOf(query.Plan.ResultKind == SourceKind.Table ? query.Plan.Projection.IdentifyingColumns : []);
            return description;
        }
        var cluster = new CallerCluster(session.Caller, engine.Services.Registry);
        var planned = (await StatementPlanner.PlanAsync(statement, state.Catalog, session.Settings, cluster, cancellation)).Change?.Query
            ?? throw new SqlException("EXPLAIN needs a query id, a SELECT, or a statement that creates a query.", explain.Position);
        return Describe(planned, "explain", KeyPlacement.AsProduced);
    }

    private JsonObject Describe(QueryDefinition query, string applicationId, KeyPlacement keys)
    {
        var compiled = QueryCompiler.Compile(query, applicationId, engine.Services.Registry, static _ => { }, keys);
        var description = Describe(compiled.Plan, query.StatementText, compiled.Topology.Describe());
        description["id"] = query.Id;
        description["queryType"] = "PERSISTENT";
        description["sinks"] = new JsonArray(query.Sink.Name);
        description["overriddenProperties"] =
            new JsonObject(query.Settings.Select(static setting => KeyValuePair.Create(setting.Key, (JsonNode?)setting.Value)));
        return description;
    }

    private async Task<JsonObject> DescribeAsync(QueryDefinition query, CancellationToken cancellation)
    {
        var deployment = state.Deployments[query.Id];
        var description = Describe(query, deployment.ApplicationId, deployment.Keys);
        description["consumerGroupId"] = deployment.ApplicationId;
        var statuses = await StatusesOfAsync(query, cancellation);
        description["state"] = WorstOf(statuses.Values.Select(static status => status.State));
        description["servers"] = Entities.ArrayOf(statuses.Keys.Where(static url => url.Length > 0));
        if (statuses.Count > 1)
            description["serverStatuses"] = JsonSerializer.SerializeToNode(statuses, JsonSerializerOptions.Web);
        if (statuses.Values.Select(static status => status.Metrics).OfType<QueryCounters>().ToList() is [_, ..] counters)
            description["metrics"] = JsonSerializer.SerializeToNode(counters.Aggregate(static (sum, next) => sum.Plus(next)), JsonSerializerOptions.Web);
        AddRecords(description, statuses.Values);
        description["warning"] = statuses.Values.Select(static status => status.Warning).FirstOrDefault(static warning => warning is not null);
        if (query.IsPaused && deployment.Hold is { } hold)
            description["warning"] = hold;
        if (!query.IsPaused)
            description["warning"] ??= await WhyWaitingAsync(query, cancellation);
        description["lastRecordError"] = statuses.Values.Select(static status => status.LastRecordError).FirstOrDefault(static error => error is not null);
        description["queryErrors"] = Entities.ArrayOf(statuses.Values.Select(static status => status.Failure).OfType<string>().Distinct()
            .Select(static failure => new JsonObject { ["errorMessage"] = failure, ["type"] = "UNKNOWN" }));
        var tasks = statuses.Values.Select(static status => status.Tasks).OfType<TaskCounts>().ToList();
        var running = tasks.Sum(static counts => counts.Running);
        var total = tasks.Select(static counts => counts.Total).DefaultIfEmpty().Max();
        if (running < total && (string?)description["state"] == QueryStatus.Running)
        {
            description["warning"] ??= $"{total - running} of {total} tasks are not running yet. They are restoring "
                + "their state, or waiting for the group to assign them.";
        }
        // Only a running task knows its lag.
        if ((running == 0 || running < total) && description["metrics"] is { } metrics
            && await GroupLagAsync(deployment, cancellation) is { } lag)
            metrics["lag"] = lag;
        return description;
    }

    private async Task<string?> WhyWaitingAsync(QueryDefinition query, CancellationToken cancellation)
    {
        foreach (var writer in new QueryNeighbors(query, state).Writers)
        {
            if (await StoppedStateOfAsync(writer, cancellation) is { } stopped)
            {
                return $"Windows and joins wait while the query {writer.Id} has lag, and it is in the state {stopped}. "
                    + "Resume or repair that query. To continue without its missing results, terminate it.";
            }
        }
        return null;
    }

    private async Task<string?> StoppedStateOfAsync(QueryDefinition query, CancellationToken cancellation)
    {
        var states = (await StatusesOfAsync(query, cancellation)).Values.Select(static status => status.State);
        return states.FirstOrDefault(static one => one is QueryStatus.Error or QueryStatus.Paused);
    }

    private async Task<long?> GroupLagAsync(QueryDeployment deployment, CancellationToken cancellation)
    {
        using var timeout = new CancellationTokenSource(LagTimeout, engine.Services.Options.Time);
        using var limit = CancellationTokenSource.CreateLinkedTokenSource(cancellation, timeout.Token);
        try
        {
            var admin = engine.Services.Admin;
            var offsets = deployment.StartOffsetsByPartition();
            var group = await admin.ListGroupOffsetsAsync(deployment.ApplicationId, requireStable: false, limit.Token);
            foreach (var (partition, committed) in group)
                offsets[partition] = committed.Offset;
            var logs = await LogRange.ReadAsync(admin, offsets.Keys, limit.Token);
            return logs.Sum(log => Math.Max(0, log.Value.End - Math.Max(log.Value.Start, offsets[log.Key])));
        }
        catch (Exception error) when (error is KafkaException || timeout.IsCancellationRequested)
        {
            // A query must be explained even if its topics are missing or offline.
            return null;
        }
    }

    // Returns the status on each server that should run the query.
    private async Task<Dictionary<string, QueryStatus>> StatusesOfAsync(QueryDefinition query, CancellationToken cancellation)
    {
        var servers = engine.Supervisor.ServersOf(query, state.Deployments[query.Id]).DefaultIfEmpty(engine.Servers.Self);
        if (query.IsPaused)
            return servers.ToDictionary(static url => url, static _ => new QueryStatus(QueryStatus.Paused));
        var known = _statusesByServer ??= await AskServersAsync(cancellation);
        return servers.ToDictionary(static url => url, url => known.GetValueOrDefault(url) is { } queries
            ? queries.GetValueOrDefault(query.Id) ?? new QueryStatus(QueryStatus.Running)
            : new QueryStatus(QueryStatus.Unresponsive));
    }

    private async Task<Dictionary<string, Dictionary<string, QueryStatus>?>> AskServersAsync(CancellationToken cancellation)
    {
        var others = engine.Servers.Urls.Except([engine.Servers.Self]).ToList();
        var responses = await Task.WhenAll(others.Select(url => session.RemoteStatuses(url, cancellation)));
        var statuses = others.Zip(responses).ToDictionary();
        statuses[engine.Servers.Self] = await QueryStatus.ListLocalAsync(engine, session.Caller, cancellation);
        return statuses;
    }
}
