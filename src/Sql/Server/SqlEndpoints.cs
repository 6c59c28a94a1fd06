using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Sql.Engine;
using Platform.Sql.Remote;

namespace Platform.Sql.Server;

/// <summary>ksqlDB's HTTP API.</summary>
internal static class SqlEndpoints
{
    /// <summary>ksqlDB's CLI and clients enable their features by this number.</summary>
    public const string CompatibleVersion = "7.9.0";

    public static void MapSql(this IEndpointRouteBuilder endpoints)
    {
        var api = endpoints.MapGroup("").WithMetadata(new SurfaceMetadata(Surface.Sql, SqlJson.Default.Options)).WithTags("SQL")
            .WithError(MediaTypes.Json, new ProblemException(StatusCodes.Status400BadRequest, "line 1:15: No stream or table is named `ORDER`."));

        // Only a route handler appears in the OpenAPI document, so a plain request delegate is wrapped in one.
        RouteHandlerBuilder Post<TRequest>(string path, string name, string summary, RequestDelegate serve) where TRequest : notnull =>
            api.MapPost(path, (HttpRequest request) => serve(request.HttpContext)).WithName(name).WithSummary(summary)
                .Accepts<TRequest>(MediaTypes.Json, "*/*");

        Post<KsqlRequest>("/ksql", "runStatements", "Run statements other than SELECT and PRINT", RunStatementsAsync).Produces<JsonObject[]>();
        Post<KsqlRequest>("/query", "query", "Run a push or pull query", QueryAsync).Produces<JsonObject[]>(contentType: SqlMediaTypes.Ksql);
        Post<QueryStreamRequest>("/query-stream", "streamQuery", "Run a push or pull query, with one row on each line", StreamQueryAsync)
            // Generated clients return a stream only for a media type that they know.
            .Produces<string>(StatusCodes.Status200OK, MediaTypes.OctetStream, SqlMediaTypes.Delimited).WithMetadata(new UnparsedBody());
        Post<InsertRowsRequest>("/inserts", "insertRows", "Insert rows into a stream or table", InsertsEndpoint.ServeAllAtOnceAsync)
            .Produces<InsertAcknowledgement[]>();
        api.MapPost("/inserts-stream", (HttpRequest request) => InsertsEndpoint.ServeAsync(request.HttpContext)).WithName("streamRows")
            .WithSummary("Insert the rows on the lines that follow a line with the target").Accepts<Stream>(MediaTypes.OctetStream, "*/*")
            .Produces<string>(StatusCodes.Status200OK, MediaTypes.OctetStream, SqlMediaTypes.Delimited).WithMetadata(new UnparsedBody());
        Post<CloseQueryRequest>("/close-query", "closeQuery", "End a push query", CloseQueryAsync);
        // With HTTP/2, a browser opens a WebSocket with CONNECT.
        api.MapMethods("/ws/query", [HttpMethods.Get, HttpMethods.Connect], QuerySocket.ServeAsync).ExcludeFromDescription();
        // The forwarding server has counted the client's request. Here all of its clients would share one limit.
        api.MapPost(PeerPulls.Path, PeerPulls.ServeAsync).ExcludeFromDescription().DisableRateLimiting();
        api.MapGet(PeerStatuses.Path, PeerStatuses.ServeAsync).ExcludeFromDescription().DisableRateLimiting();
        api.MapGet("/", () => TypedResults.Redirect("info", permanent: false, preserveMethod: true)).ExcludeFromDescription();
        api.MapGet("/info", GetInfoAsync).WithName("serverInfo").WithSummary("Get the version, the service id and the Kafka cluster id");
        api.MapGet("/healthcheck", CheckHealthAsync).WithName("healthCheck").DisableRateLimiting()
            .WithSummary("Check the command topic and the connection to Kafka");
        api.MapGet("/health", CheckHealthAsync).WithName("health").DisableRateLimiting()
            .WithSummary("Check the same without authentication, for probes");
        api.MapGet("/clusterStatus", GetClusterStatusAsync).WithName("clusterStatus").WithSummary("List the live servers of the service");
        api.MapService();
    }

    public static Task<SqlEngine> EngineOf(HttpContext context) =>
        context.RequestServices.GetRequiredService<SqlEngineHost>().GetAsync(context.RequestAborted);

    public static async Task<ScriptRunner> NewRunnerAsync(HttpContext context, KsqlRequest request)
    {
        var (engine, session) = await SqlRequests.OpenAsync(context, request);
        var connectors = context.RequestServices.GetRequiredService<ConnectorStatements>();
        return new(engine, session, (statement, cancellation) => connectors.RunAsync(context, statement, cancellation));
    }

    private static async Task RunStatementsAsync(HttpContext context)
    {
        var request = await SqlRequests.ReadAsync<KsqlRequest>(context);
        if (context.Request.Query.ContainsKey(SqlHttpClient.IfStartedParameter)
            && !context.RequestServices.GetRequiredService<SqlEngineHost>().WasRequested)
        {
            await context.Response.WriteAsJsonAsync(new JsonArray(), SqlErrorMiddleware.Json, MediaTypes.Json);
            return;
        }
        var runner = await NewRunnerAsync(context, request);
        try
        {
            await runner.RunAsync(request.Ksql, context.RequestAborted);
        }
        catch (Exception error) when (SqlErrorMiddleware.Describe(error) is { } description)
        {
            description["@type"] = "statement_error";
            description["statementText"] = runner.Current;
            description["entities"] = runner.Results;
            await SqlErrorMiddleware.WriteAsync(context, description);
            return;
        }
        await context.Response.WriteAsJsonAsync(runner.Results, SqlErrorMiddleware.Json, SqlMediaTypes.Accepts(context, SqlMediaTypes.Ksql)
            ? SqlMediaTypes.Ksql
            : MediaTypes.Json);
    }

    private static async Task QueryAsync(HttpContext context) =>
        await SelectAsync(context, await SqlRequests.ReadAsync<KsqlRequest>(context), ResultFormat.Ksql);

    private static async Task StreamQueryAsync(HttpContext context)
    {
        var request = await SqlRequests.ReadAsync<QueryStreamRequest>(context);
        var format = ResultFormat.Delimited;
        if (SqlMediaTypes.PrefersJson(context))
            format = SqlMediaTypes.Accepts(context, SqlMediaTypes.Ksql) ? ResultFormat.Ksql : ResultFormat.Json;
        await SelectAsync(context, new KsqlRequest(request.Sql, request.Properties, request.SessionVariables), format);
    }

    private static async Task SelectAsync(HttpContext context, KsqlRequest request, ResultFormat format)
    {
        if (SqlMediaTypes.Accepts(context, SqlMediaTypes.Protobuf))
            format = ResultFormat.Protobuf;
        var (engine, session) = await SqlRequests.OpenAsync(context, request);
        var sink = new ResultSink(context.Response, format);
        var remote = context.RequestServices.GetRequiredService<PeerPulls>().For(context, request);
        try
        {
            await new SelectRunner(engine, session).RunAsync(request.Ksql, sink, remote, context.RequestAborted);
        }
        catch (Exception error) when (context.Response.HasStarted && SqlErrorMiddleware.Describe(error) is { } description)
        {
            await sink.FailAsync(description, context.RequestAborted);
        }
    }

    private static async Task CloseQueryAsync(HttpContext context)
    {
        var id = (await SqlRequests.ReadAsync<CloseQueryRequest>(context)).QueryId;
        if (!(await EngineOf(context)).ClientQueries.TryClose(id, SqlRequests.CallerOf(context)))
            throw new SqlServiceException(SqlErrorCodes.BadRequest, $"You have no query with the id {id} on this server.");
    }

    private static async Task<JsonObject> GetInfoAsync(HttpRequest request) => new()
    {
        ["KsqlServerInfo"] = new JsonObject
        {
            ["version"] = CompatibleVersion,
            ["kafkaClusterId"] = await request.HttpContext.RequestServices.GetRequiredService<ClusterGateway>()
                .ClusterIdAsync(request.HttpContext.RequestAborted),
            ["ksqlServiceId"] = (await EngineOf(request.HttpContext)).Services.Options.ServiceId,
            ["serverStatus"] = (await EngineOf(request.HttpContext)).Commands.Damage is null ? "RUNNING" : "DEGRADED",
        },
    };

    private static async Task<JsonObject> CheckHealthAsync(HttpRequest request)
    {
        var engine = await EngineOf(request.HttpContext);
        var catchingUp = engine.Commands.CatchUpAsync(request.HttpContext.RequestAborted);
        await Client.Background.WhenEnded(catchingUp);
        var isHealthy = catchingUp.IsCompletedSuccessfully && engine.Commands.Damage is null;
        request.HttpContext.Response.StatusCode = isHealthy ? StatusCodes.Status200OK : StatusCodes.Status503ServiceUnavailable;
        return new()
        {
            ["isHealthy"] = isHealthy,
            ["details"] = new JsonObject
            {
                ["metastore"] = new JsonObject { ["isHealthy"] = engine.Commands.Damage is null },
                ["kafka"] = new JsonObject { ["isHealthy"] = catchingUp.IsCompletedSuccessfully },
            },
            ["serverState"] = "READY",
        };
    }

    private static async Task<JsonObject> GetClusterStatusAsync(HttpRequest request) => new()
    {
        ["clusterStatus"] = new JsonObject((await EngineOf(request.HttpContext)).Servers.Urls.Select(url => KeyValuePair.Create(
            Uri.TryCreate(url, UriKind.Absolute, out var address)
                ? address.Authority
                : request.Host.ToString(), (JsonNode?)new JsonObject { ["hostAlive"] = true }))),
    };
}
