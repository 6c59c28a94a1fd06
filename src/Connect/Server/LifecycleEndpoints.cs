using Microsoft.AspNetCore.Http.HttpResults;
using Platform.Api.Http;
using Platform.Connect.Herding;
using Platform.Connect.Rest;
using Platform.Connect.Workers;

namespace Platform.Connect.Server;

/// <summary>Reports and changes the state of connectors and tasks.</summary>
internal static class LifecycleEndpoints
{
    public static void MapLifecycle(this RouteGroupBuilder connector)
    {
        connector.MapGet("/status", GetStatusAsync).WithName("getConnectorStatus").WithSummary("Get the status of a connector and of its tasks");
        connector.MapPut("/pause", PauseAsync).WithName("pauseConnector").WithSummary("Pause a connector; its tasks stay assigned");
        connector.MapPut("/resume", ResumeAsync).WithName("resumeConnector").WithSummary("Resume a paused or stopped connector");
        connector.MapPut("/stop", StopAsync).WithName("stopConnector").WithSummary("Stop a connector and remove its tasks");
        connector.MapPost("/restart", RestartAsync).WithName("restartConnector").WithSummary("Restart a connector, and optionally its tasks");
        connector.MapGet("/tasks/{task:int}/status", GetTaskStatusAsync).WithName("getTaskStatus").WithSummary("Get the status of a task");
        connector.MapPost("/tasks/{task:int}/restart", RestartTaskAsync).WithName("restartTask").WithSummary("Restart a task");
        connector.MapGet("/topics", GetTopics).WithName("getConnectorActiveTopics").WithSummary("List the topics that a connector has used");
        connector.MapPut("/topics/reset", ResetTopicsAsync).WithName("resetConnectorActiveTopics").WithSummary("Clear the list of used topics");
        connector.MapPost("/signals", SignalAsync).WithName("signalConnector").Accepts<SignalRequest>(MediaTypes.Json)
            .WithSummary("Send a signal to a change capture connector, for example to start an incremental snapshot");
    }

    private static async Task<Accepted<SignalResult>> SignalAsync(
        HttpContext context, ConnectorName connector, SignalOperations operations)
    {
        var json = await RequestBody.ReadAsync(context, body => body.GetRawText());
        var effect = await operations.SendAsync(connector.Value, json, context.RequestAborted);
        return TypedResults.Accepted(uri: (string?)null, new SignalResult(effect.Message, effect.RejectedTables));
    }

    private static async Task<ConnectorStateInfo> GetStatusAsync(
        ConnectorName connector, ConnectorOperations operations, ConnectorViews views, CancellationToken cancellation) =>
        views.Status(await operations.FindAsync(connector.Value, $"No status found for connector {connector.Value}", cancellation));

    private static async Task<Accepted> PauseAsync(ConnectorName connector, ConnectorOperations operations, CancellationToken cancellation)
    {
        await operations.SetTargetAsync(connector.Value, TargetState.Paused, cancellation);
        return TypedResults.Accepted(uri: (string?)null);
    }

    private static async Task<Accepted> ResumeAsync(ConnectorName connector, ConnectorOperations operations, CancellationToken cancellation)
    {
        await operations.SetTargetAsync(connector.Value, TargetState.Started, cancellation);
        return TypedResults.Accepted(uri: (string?)null);
    }

    private static async Task<NoContent> StopAsync(ConnectorName connector, ConnectorOperations operations, CancellationToken cancellation)
    {
        await operations.SetTargetAsync(connector.Value, TargetState.Stopped, cancellation);
        return TypedResults.NoContent();
    }

    private static async Task<Results<NoContent, Accepted<ConnectorStateInfo>>> RestartAsync(
        ConnectorName connector, bool? includeTasks, bool? onlyFailed, ConnectorOperations operations, ConnectorViews views, CancellationToken cancellation)
    {
        var request = new RestartRequest(connector.Value, includeTasks ?? false, onlyFailed ?? false);
        var (entry, statuses) = await operations.RestartAsync(request, cancellation);
        if (!request.IncludesTasks && !request.IsOnlyFailed)
            return TypedResults.NoContent();
        return TypedResults.Accepted(uri: (string?)null, views.Status(entry, statuses));
    }

    private static async Task<TaskState> GetTaskStatusAsync(ConnectorName connector, int task, ConnectorOperations operations, CancellationToken cancellation)
    {
        var notFound = $"No status found for task {connector.Value}-{task}";
        var statuses = operations.StatusesOf(await operations.FindAsync(connector.Value, notFound, cancellation));
        var item = new WorkItem(connector.Value, task);
        if (task < 0 || !statuses.TryGetValue(item, out var status))
            throw RequestException.NotFound(notFound);
        return ConnectorViews.TaskStateOf(item, status);
    }

    private static async Task<NoContent> RestartTaskAsync(ConnectorName connector, int task, ConnectorOperations operations, CancellationToken cancellation)
    {
        await operations.RestartAsync(new RestartRequest(connector.Value, IncludesTasks: true, IsOnlyFailed: false, task), cancellation);
        return TypedResults.NoContent();
    }

    private static IReadOnlyDictionary<string, ActiveTopicsInfo> GetTopics(ConnectorName connector, ConnectorOperations operations) =>
        new Dictionary<string, ActiveTopicsInfo> { [connector.Value] = new(operations.TopicsOf(connector.Value)) };

    private static async Task<Accepted> ResetTopicsAsync(ConnectorName connector, ConnectorOperations operations, CancellationToken cancellation)
    {
        await operations.ResetTopicsAsync(connector.Value, cancellation);
        return TypedResults.Accepted(uri: (string?)null);
    }
}
