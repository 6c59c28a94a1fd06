using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Sql.Catalog;
using Platform.Sql.Engine;
using Platform.Sql.Types;

namespace Platform.Sql.Server;

/// <summary>The requests of ksqlDB's HTTP API that are about the service as a whole: its commands, properties and ids, and its termination.</summary>
internal static class ServiceEndpoints
{
    public static void MapService(this RouteGroupBuilder api)
    {
        api.MapGet("/status", ListStatusesAsync).WithName("commandStatuses").WithSummary("List the latest commands");
        api.MapGet("/status/{type}/{entity}/{action}", GetStatusAsync).WithName("commandStatus")
            .WithSummary("Get the status of a command, such as stream/ORDERS/create");
        api.MapGet("/is_valid_property/{property}", CheckProperty).WithName("checkProperty").WithSummary("Check that SET accepts a property");
        api.MapGet("/v1/metadata", GetMetadataAsync).WithName("serverMetadata").WithSummary("Get the version and the ids of the service");
        api.MapGet("/v1/metadata/id", GetClusterIdAsync).WithName("serverClusterId").WithSummary("Get the service id and the Kafka cluster id");
        api.MapPost("/ksql/terminate", TerminateAsync).WithName("terminateService").WithSummary("Terminate all queries, and drop all definitions")
            .Accepts<TerminateRequest>(isOptional: true, MediaTypes.Json, "*/*");
    }

    private static async Task<JsonObject> ListStatusesAsync(HttpRequest request) => new()
    {
        ["commandStatuses"] = new JsonObject((await StateAsync(request.HttpContext)).Statuses
            .Select(static status => KeyValuePair.Create(status.Id, (JsonNode?)CommandStatus.Success))),
    };

    private static async Task<JsonObject> GetStatusAsync(HttpRequest request, string type, string entity, string action)
    {
        var statuses = (await StateAsync(request.HttpContext)).Statuses;
        entity = PathSegment.Decode(entity);
        var id = $"{type}/{entity}/{action}";
        // A command id has the name in backquotes, which people leave out.
        var quoted = $"{type}/{Identifiers.Quote(entity)}/{action}";
        return statuses.Find(status => status.Id == id || status.Id == quoted)?.ToEntity()
            ?? throw new SqlServiceException(SqlErrorCodes.NotFound, $"No command has the id {id}. GET /status lists the commands.");
    }

    private static JsonNode CheckProperty(string property) => SqlSettings.Find(property) is { IsServerOnly: true } setting
        ? throw new SqlException($"A request cannot change '{setting.Name}'. Set it in the server's configuration.")
        : true;

    private static async Task<JsonObject> GetMetadataAsync(HttpRequest request) =>
        new() { ["version"] = SqlEndpoints.CompatibleVersion, ["clusterId"] = await GetClusterIdAsync(request) };

    private static async Task<JsonObject> GetClusterIdAsync(HttpRequest request)
    {
        var context = request.HttpContext;
        var clusters = new JsonObject
        {
            ["kafka-cluster"] = await context.RequestServices.GetRequiredService<ClusterGateway>().ClusterIdAsync(context.RequestAborted),
            ["ksql-cluster"] = (await SqlEndpoints.EngineOf(context)).Services.Options.ServiceId,
        };
        return new() { ["scope"] = new JsonObject { ["path"] = new JsonArray(), ["clusters"] = clusters }, ["id"] = "" };
    }

    private static async Task<IEnumerable<JsonObject>> TerminateAsync(HttpRequest request)
    {
        var context = request.HttpContext;
        var body = await JsonBody.ReadAllAsync(context);
        var topics = body.IsEmpty ? null : SqlRequests.Parse<TerminateRequest>(body.Span).DeleteTopicList;
        var script = ServiceTermination.ScriptFor((await StateAsync(context)).Catalog, topics ?? []);
        var runner = await SqlEndpoints.NewRunnerAsync(context, new KsqlRequest(script));
        // A client that disconnects must not leave half of the definitions.
        await runner.RunAsync(script, CancellationToken.None);
        return runner.Results.Select(static entity => entity!.AsObject());
    }

    private static async Task<ServiceState> StateAsync(HttpContext context) =>
        await (await SqlEndpoints.EngineOf(context)).Commands.CatchUpAsync(context.RequestAborted);
}
