using Platform.Api.Http;
using Platform.Api.SchemaRegistry.Leadership;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>Exporters, which copy schemas into other registries (Confluent's schema linking).</summary>
internal static class ExporterEndpoints
{
    public static RouteGroupBuilder MapExporters(this RouteGroupBuilder registry)
    {
        var exporters = registry.MapGroup("/exporters").WithTags("Exporters (v1)");
        exporters.AddEndpointFilter(static (context, next) => context.HttpContext.RequestServices
            .GetRequiredService<ExporterLog>().RunAsync(context.HttpContext, () => next(context)));
        exporters.MapGet("", Names).WithName("listExporters").WithSummary("List exporters");
        exporters.MapPost("", CreateAsync).WithName("registerExporter").RunsAtLeader().Takes<ExporterReference>()
            .WithSummary("Create an exporter that continuously copies schemas to another registry")
            .WithDescription("The context at the destination is set to the mode IMPORT, so that schemas keep their ids.");
        exporters.MapGet("/{name}", Get).WithName("getExporterInfoByName").WithSummary("Get an exporter");
        exporters.MapPut("/{name}", UpdateAsync).WithName("updateExporterInfo").RunsAtLeader().Takes<ExporterUpdateRequest>()
            .WithSummary("Update a paused exporter")
            .WithDescription("If its subjects or its destination change, the exporter restarts from the first schema.");
        exporters.MapDelete("/{name}", DeleteAsync).WithName("deleteExporter").RunsAtLeader()
            .WithSummary("Delete an exporter; the exported schemas are kept").Produces(StatusCodes.Status204NoContent);
        MapState(exporters);
        return registry;
    }

    private static void MapState(RouteGroupBuilder exporters)
    {
        exporters.MapGet("/{name}/status", Status).WithName("getExporterStatusByName")
            .WithSummary("Get the status of an exporter");
        exporters.MapGet("/{name}/config", Config).WithName("getExporterConfigByName")
            .WithSummary("Get the destination config of an exporter, with secrets masked");
        exporters.MapPut("/{name}/config", SetConfigAsync).WithName("updateExporterConfigByName").RunsAtLeader()
            .Takes<IReadOnlyDictionary<string, string>>().WithSummary("Update the destination and credentials of an exporter")
            .WithDescription("Secrets that are sent back masked remain unchanged.");
        exporters.MapPut("/{name}/pause", PauseAsync).WithName("pauseExporterByName").RunsAtLeader()
            .WithSummary("Pause an exporter");
        exporters.MapPut("/{name}/resume", ResumeAsync).WithName("resumeExporterByName").RunsAtLeader()
            .WithSummary("Resume an exporter");
        exporters.MapPut("/{name}/reset", ResetAsync).WithName("resetExporterByName").RunsAtLeader()
            .WithSummary("Reset a paused exporter to the first schema");
    }

    private static RegistryAnswer<IReadOnlyList<string>> Names(ExporterStore exporters) =>
        new([.. exporters.All.Select(exporter => exporter.Name)]);

    private static RegistryAnswer<ExporterReference> Get(ExporterStore exporters, string name) =>
        new(Find(exporters, name).ToReference());

    private static RegistryAnswer<ExporterStatusResponse> Status(ExporterStore exporters, string name) =>
        new(Find(exporters, name).ToStatus());

    private static RegistryAnswer<IReadOnlyDictionary<string, string>> Config(ExporterStore exporters, string name) =>
        new(DestinationConfig.Masked(Find(exporters, name).Config));

    private static async Task<RegistryAnswer<ExporterResponse>> CreateAsync(HttpContext context, ExporterWriter writer)
    {
        var request = await JsonBody.ReadAsync<ExporterReference>(context);
        await writer.CreateAsync(request, context.RequestAborted);
        return new(new ExporterResponse(request.Name!));
    }

    private static async Task<RegistryAnswer<ExporterResponse>> UpdateAsync(
        HttpContext context, ExporterWriter writer, string name)
    {
        var request = await JsonBody.ReadAsync<ExporterUpdateRequest>(context);
        await writer.UpdateAsync(name, request, context.RequestAborted);
        return new(new ExporterResponse(name));
    }

    private static async Task<NoContentAnswer> DeleteAsync(
        ExporterWriter writer, string name, CancellationToken cancellation)
    {
        await writer.DeleteAsync(name, cancellation);
        return NoContentAnswer.Instance;
    }

    private static async Task<RegistryAnswer<ExporterResponse>> SetConfigAsync(
        HttpContext context, ExporterWriter writer, string name)
    {
        var members = await JsonBody.ReadAsync<Dictionary<string, JsonElement>>(context);
        // Some send the whole exporter.
        if (members.TryGetValue("config", out var inner) && inner.ValueKind == JsonValueKind.Object)
            members = inner.EnumerateObject().ToDictionary(member => member.Name, member => member.Value);
        if (members.FirstOrDefault(member => member.Value.ValueKind != JsonValueKind.String) is { Key: { } wrong })
            throw ExporterProblems.InvalidConfig($"{wrong} must be a string");
        await writer.SetConfigAsync(
            name, members.ToDictionary(member => member.Key, member => member.Value.GetString()!), context.RequestAborted);
        return new(new ExporterResponse(name));
    }

    private static async Task<RegistryAnswer<ExporterResponse>> PauseAsync(
        ExporterWriter writer, string name, CancellationToken cancellation)
    {
        await writer.PauseAsync(name, cancellation);
        return new(new ExporterResponse(name));
    }

    private static async Task<RegistryAnswer<ExporterResponse>> ResumeAsync(
        ExporterWriter writer, string name, CancellationToken cancellation)
    {
        await writer.ResumeAsync(name, cancellation);
        return new(new ExporterResponse(name));
    }

    private static async Task<RegistryAnswer<ExporterResponse>> ResetAsync(
        ExporterWriter writer, string name, CancellationToken cancellation)
    {
        await writer.ResetAsync(name, cancellation);
        return new(new ExporterResponse(name));
    }

    private static StoredExporter Find(ExporterStore exporters, string name) =>
        exporters.Find(name) ?? throw ExporterProblems.NotFound(name);
}
