using System.Text.Json.Nodes;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Api.SchemaRegistry.Leadership;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Serialization.Schemas;

namespace Platform.Api.RestProxy.TopicSchemas;

internal static class TopicDocumentEndpoint
{
    public const string Name = "topics";

    /// <summary>Builds the document for the request's caller and its topic parameters.</summary>
    public static async Task<JsonObject> BuildAsync(HttpContext context, ClusterGateway gateway)
    {
        var services = context.RequestServices;
        var registry = services.GetRequiredService<RegistryReader>();
        var access = services.GetRequiredService<SchemaAccess>();
        var options = services.GetRequiredService<ApiOptions>();
        if (!services.GetRequiredService<ISchemaLog>().Loaded.IsCompletedSuccessfully)
            throw new ProblemException(StatusCodes.Status503ServiceUnavailable,
                "The schemas have not been loaded from Kafka yet. Retry shortly.");
        var topics = await gateway.Admin.ListTopicsAsync(includeInternal: false, context.RequestAborted);
        var selected = context.Request.Query["topic"].OfType<string>().ToHashSet(StringComparer.Ordinal);
        var names = topics.Select(topic => topic.Name).Where(name => selected.Count == 0 || selected.Contains(name)).ToList();
        var readable = await ReadableSchemasAsync(names, registry, access, context.RequestAborted);
        var queues = await QueuesAsync(context, [.. names]);
        var document = new TopicDocument(registry, options) { IsVisible = readable.Contains, Queues = queues }.Write(names);
        selected.ExceptWith(queues.Select(queue => queue.Topic));
        if (selected.FirstOrDefault(name => document["paths"]![TypedRecordEndpoints.PathOf(name)] is null) is { } missing)
            throw new ProblemException(StatusCodes.Status404NotFound,
                $"The topic '{missing}' does not exist, or its subject '{missing}-value' has no schema that the caller may read.");
        return document;
    }

    private static async Task<List<QueueDefinition>> QueuesAsync(HttpContext context, HashSet<string> topics)
    {
        try
        {
            var queues = await context.RequestServices.GetRequiredService<QueueAccess>().ListAsync(context.RequestAborted);
            return queues.FindAll(queue => topics.Contains(queue.Topic));
        }
        catch (ProblemException problem) when (problem.Status == StatusCodes.Status503ServiceUnavailable)
        {
            // A proxy that cannot read the queues topic serves no queues, but still describes its topics.
            return [];
        }
    }

    // Seeing a topic takes less than reading its schemas. The document also contains the types that they refer to.
    private static async Task<HashSet<StoredSchema>> ReadableSchemasAsync(
        List<string> topics, RegistryReader registry, SchemaAccess access, CancellationToken cancellation)
    {
        var readable = new HashSet<StoredSchema>(ReferenceEqualityComparer.Instance);
        foreach (var subject in topics.SelectMany(topic => (string[])[$"{topic}-key", $"{topic}-value"]))
            if (TopicDocument.LatestOf(registry, subject) is { } schema && await access.MayReadResolvedAsync(schema, cancellation))
                readable.Add(schema);
        return readable;
    }
}
