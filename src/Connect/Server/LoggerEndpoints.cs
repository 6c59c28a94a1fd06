using Microsoft.AspNetCore.Http.HttpResults;
using Platform.Api.Http;
using Platform.Connect.Herding;
using Platform.Connect.Rest;
using Platform.Connect.Workers;

namespace Platform.Connect.Server;

/// <summary>Reads and sets log levels (KIP-495, KIP-976).</summary>
internal static class LoggerEndpoints
{
    public static void MapLoggers(this RouteGroupBuilder loggers)
    {
        loggers.MapGet("", List).WithName("listLoggers").WithSummary("List the loggers with their levels");
        loggers.MapGet("/{logger}", Get).WithName("getLogger").WithSummary("Get the level of a logger");
        loggers.MapPut("/{logger}", SetAsync).WithName("setLevel").Accepts<LoggerLevelRequest>(MediaTypes.Json)
            .WithSummary("Set the level of a logger and of those below it; with scope=cluster, on all workers");
    }

    private static IReadOnlyDictionary<string, LoggerInfo> List(Worker worker) =>
        worker.Loggers.Levels.ToDictionary(logger => logger.Key, logger => new LoggerInfo(logger.Value.Level, logger.Value.LastModifiedMs));

    private static LoggerInfo Get(Worker worker, string logger) =>
        List(worker).GetValueOrDefault(logger) ?? throw RequestException.NotFound($"Logger {logger} not found.");

    private static async Task<Results<Ok<IReadOnlyList<string>>, NoContent>> SetAsync(HttpContext context, Worker worker, string logger, string? scope)
    {
        var body = await RequestBody.ReadAsync(context, ConnectorDefinition.ReadPatch);
        var level = body.GetValueOrDefault("level") ?? throw RequestException.BadRequest("Desired 'level' parameter was not specified in request.");
        if (!WorkerLoggers.IsLevel(level))
            throw RequestException.NotFound($"invalid log level '{level}'.");
        switch (scope?.ToUpperInvariant())
        {
            case null or "WORKER":
                return TypedResults.Ok(worker.Loggers.SetLevel(logger, level));
            case "CLUSTER":
                await worker.WriteConfigAsync([ConfigRecords.LoggerLevel(logger, level.ToUpperInvariant())], context.RequestAborted);
                return TypedResults.NoContent();
            default:
                throw RequestException.BadRequest($"scope must be worker or cluster, not '{scope}'.");
        }
    }
}
