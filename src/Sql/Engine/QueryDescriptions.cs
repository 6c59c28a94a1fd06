using System.Text.Json.Nodes;
using Platform.Protocol;
using Platform.Sql.Catalog;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Engine;

/// <summary>Answers SHOW QUERIES and EXPLAIN. States, counters and errors are those of this server.</summary>
internal sealed class QueryDescriptions(SqlEngine engine, ServiceState state, SqlSession session)
{
    public async Task<JsonObject> ListAsync(bool isExtended, CancellationToken cancellation)
    {
        if (isExtended)
        {
            var descriptions = new JsonArray();
            foreach (var query in state.Catalog.Queries.Values)
                descriptions.Add(await DescribeAsync(query, cancellation));
            return Entities.Of("query_descriptions", "queryDescriptions", descriptions);
        }
        var pushQueries = engine.ClientQueries.VisibleTo(session.Caller).Select(static query => Summary(query.Id, query.Text, "PUSH", "RUNNING", sink: null));
        return Entities.Of("queries", "queries", Entities.ArrayOf(state.Catalog.Queries.Values.Select(Summarize).Concat(pushQueries)));
    }

    public JsonObject Summarize(QueryDefinition query) => Summary(query.Id, query.StatementText, "PERSISTENT", StateOf(query), query.Sink);

    public async Task<JsonObject> ExplainAsync(Explain explain, CancellationToken cancellation) =>
        Entities.Of("queryDescription", "queryDescription", await DescriptionOfAsync(explain, cancellation));

    private static JsonObject Summary(string id, string text, string type, string status, SourceDefinition? sink) => new()
    {
        ["queryString"] = text,
        ["sinks"] = Entities.ArrayOf(sink is null ? [] : (string[])[sink.Name]),
        ["sinkKafkaTopics"] = Entities.ArrayOf(sink is null ? [] : (string[])[sink.Topic]),
        ["id"] = id,
        ["statusCount"] = new JsonObject { [status] = 1 },
        ["queryType"] = type,
        ["state"] = status,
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
        if (statement is SelectStatement select)
        {
            var query = QueryCompiler.Compile(select.Query, state.Catalog, session.Settings, static _ => { });
            var topology = (query as StreamingQuery)?.BuildTopology("explain", engine.Services.Registry, static _ => { }).Describe();
            return Describe(query.Plan, statement.Text, topology ?? "");
        }
        var cluster = new CallerCluster(session.Caller, engine.Services.Registry);
        var planned = (await StatementPlanner.PlanAsync(statement, state.Catalog, session.Settings, cluster, cancellation)).Change?.Query
            ?? throw new SqlException("EXPLAIN needs a query id, a SELECT, or a statement that creates a query.", explain.Position);
        return Describe(planned, "explain");
    }

    private JsonObject Describe(QueryDefinition query, string applicationId)
    {
        var compiled = QueryCompiler.Compile(query, applicationId, engine.Services.Registry, static _ => { });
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
        var description = Describe(query, deployment.ApplicationId);
        description["consumerGroupId"] = deployment.ApplicationId;
        description["state"] = StateOf(query);
        description["servers"] = Entities.ArrayOf(engine.Supervisor.ServersOf(query, deployment).Where(static url => url.Length > 0));
        if (engine.Supervisor.Find(query.Id) is not { } running)
            return description;
        if (running.Metrics is { } metrics)
        {
            description["metrics"] = new JsonObject
            {
                ["processedRecords"] = metrics.ProcessedRecords,
                ["skippedRecords"] = metrics.SkippedRecords,
                ["lateRecords"] = metrics.LateRecords,
                ["failedRows"] = running.FailedRows,
                ["activeTasks"] = metrics.ActiveTasks,
                ["lag"] = metrics.Lag,
            };
        }
        // An error can quote a record.
        if (!await session.Caller.MayAsync(AclOperation.Read, query.Sources.Select(static source => source.Topic), cancellation))
            return description;
        description["lastRecordError"] = running.LastRecordError;
        if (running.Failure is { } failure)
            description["queryErrors"] = new JsonArray(new JsonObject { ["errorMessage"] = failure, ["type"] = "UNKNOWN" });
        return description;
    }

    private string StateOf(QueryDefinition query)
    {
        if (query.IsPaused)
            return "PAUSED";
        return engine.Supervisor.Find(query.Id)?.Failure is null ? "RUNNING" : "ERROR";
    }
}
