using System.Text.Json.Nodes;
using Platform.Sql.Parsing;
using Platform.Sql.Planning;
using Platform.Sql.Syntax;
using Platform.Sql.Types;

namespace Platform.Sql.Engine;

/// <summary>Runs the statements of one request in order. If one fails, the earlier ones remain in effect.</summary>
/// <param name="engine">The server.</param>
/// <param name="session">The caller, and the properties of the request.</param>
/// <param name="runConnectorStatement">Runs the statements about connectors, which go to Kafka Connect.</param>
internal sealed class ScriptRunner(SqlEngine engine, SqlSession session, Func<Statement, CancellationToken, Task<JsonObject>> runConnectorStatement)
{
    /// <summary>One entity for each statement that has an answer.</summary>
    public JsonArray Results { get; } = [];

    /// <summary>The text of the statement that is running, or that has failed.</summary>
    public string Current { get; private set; } = "";

    public async Task RunAsync(string script, CancellationToken cancellation)
    {
        var parts = Script.Split(script);
        if (parts.Count == 0)
            throw new SqlException("The request has no statement.");
        await engine.Commands.CatchUpAsync(cancellation);
        if (parts.Count > 1)
            await CheckAsync(parts, cancellation);
        await using var rows = new RowWriter(engine, session);
        foreach (var part in parts)
        {
            var statement = Parse(part, session, engine.Commands.State.Catalog);
            if (session.After(statement) is { } changed)
                session = changed;
            else if (statement is InsertValues insert)
                await rows.InsertAsync(engine.Commands.State.Catalog.GetSource(insert.Target, insert.Position), insert, cancellation);
            else
                Add(await RunAsync(statement, cancellation), statement);
        }
    }

    private static bool IsAboutConnectors(Statement statement) =>
        statement is CreateConnector or DropConnector or Show { Target: >= ShowTarget.Connectors } or Describe { Target: DescribeTarget.Connector };

    // Connector configs contain secrets, so their text is not repeated in responses.
    private Statement Parse(ScriptPart part, SqlSession current, Catalog.SqlCatalog catalog)
    {
        Current = part.Text;
        var statement = current.Parse(part, catalog);
        if (statement is CreateConnector connector)
            statement = connector with { Text = Current = $"CREATE CONNECTOR {Identifiers.Quote(connector.Name)} WITH (...);" };
        if (statement is SelectStatement or PrintTopic)
            throw new SqlServiceException(SqlErrorCodes.WrongEndpoint, "SELECT and PRINT return a stream of rows. Send them to /query or /query-stream.");
        return statement;
    }

    // A dry run, so that a mistake late in a script leaves nothing half done. After a statement with an effect that it cannot simulate, it only parses.
    private async Task CheckAsync(IReadOnlyList<ScriptPart> parts, CancellationToken cancellation)
    {
        var catalog = engine.Commands.State.Catalog;
        var cluster = new CallerCluster(session.Caller, engine.Services.Registry);
        var current = session;
        var canSimulate = true;
        foreach (var part in parts)
        {
            var statement = Parse(part, current, catalog);
            current = current.After(statement) ?? current;
            canSimulate &= statement is not (CreateConnector or AssertTopic or AssertSchema or ControlQuery);
            if (!StatementPlanner.CanPlan(statement) || !(canSimulate || statement is CreateType or DropType))
                continue;
            var plan = await StatementPlanner.PlanAsync(statement, catalog, current.Settings, cluster, cancellation);
            catalog = plan.Change is null ? catalog : catalog.Apply(plan.Change);
            foreach (var topic in plan.TopicsToCreate)
                cluster.Planned[topic.Name] = topic;
            foreach (var topic in plan.TopicsToDelete)
                cluster.Planned[topic] = null;
            canSimulate &= plan.SchemasToRegister.Count == 0 && plan.SubjectsToDelete.Count == 0;
        }
    }

    private async Task<JsonObject> RunAsync(Statement statement, CancellationToken cancellation)
    {
        var state = engine.Commands.State;
        if (IsAboutConnectors(statement))
            return await runConnectorStatement(statement, cancellation);
        if (statement is ControlQuery { Action: QueryAction.Terminate, QueryId: { } id } && engine.ClientQueries.TryClose(id, session.Caller))
            return Entities.Of("terminate_query", "queryId", id);
        return statement switch
        {
            Show show => await new CatalogDescriptions(engine, state, session).ShowAsync(show, cancellation),
            Describe describe => await new CatalogDescriptions(engine, state, session).DescribeAsync(describe, cancellation),
            Explain explain => await new QueryDescriptions(engine, state, session).ExplainAsync(explain, cancellation),
            AssertTopic assert => await new Assertions(engine, session.Caller).RunAsync(assert, cancellation),
            AssertSchema assert => await new Assertions(engine, session.Caller).RunAsync(assert, cancellation),
            _ => await ChangeCatalogAsync(statement, cancellation),
        };
    }

    private async Task<JsonObject> ChangeCatalogAsync(Statement statement, CancellationToken cancellation)
    {
        var (plan, sequence) = await new CatalogWriter(engine, session.Caller).RunAsync(statement, session.Settings, cancellation);
        if (plan.Change is null && statement is CreateSource or CreateAsSelect)
            return Entities.Warning(plan.Message);
        var status = CommandStatus.Of(statement, plan);
        var entity = Entities.Of("currentStatus", "commandId", status.Id);
        entity["commandStatus"] = status.ToEntity();
        entity["commandSequenceNumber"] = sequence;
        return entity;
    }

    private void Add(JsonObject entity, Statement statement)
    {
        entity["statementText"] = statement.Text;
        var warnings = statement is CreateAsSelect or InsertInto ? session.Settings.Warnings : [];
        entity["warnings"] = Entities.ArrayOf(warnings.Select(static text => new JsonObject { ["message"] = text }));
        Results.Add(entity);
    }
}
