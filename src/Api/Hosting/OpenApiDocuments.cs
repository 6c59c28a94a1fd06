using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.TopicSchemas;

namespace Platform.Api.Hosting;

/// <summary>Serves the OpenAPI documents. Generating one takes seconds and depends only on the code, so a process generates the
/// complete document once, and derives the others from it.</summary>
internal static class OpenApiDocuments
{
    private static readonly SemaphoreSlim Generating = new(1);
    private static readonly ConcurrentDictionary<(string Name, bool IsOlder), string> Derived = new();
    private static string? _complete;

    public static void MapOpenApiDocuments(this IEndpointRouteBuilder endpoints) =>
        endpoints.MapGet("/openapi/{documentName}.json", WriteAsync).ExcludeFromDescription();

    private static async Task WriteAsync(HttpContext context, ClusterGateway gateway, EndpointDataSource endpoints, string documentName)
    {
        var isOlder = documentName.EndsWith(OpenApiJson.OlderSuffix, StringComparison.Ordinal);
        var wanted = isOlder ? documentName[..^OpenApiJson.OlderSuffix.Length] : documentName;
        if (wanted.Equals(TopicDocumentEndpoint.Name, StringComparison.OrdinalIgnoreCase))
        {
            var topics = await TopicDocumentEndpoint.BuildAsync(context, gateway);
            if (isOlder)
                OpenApiSchemas.ConvertToVersion30(topics);
            await OpenApiJson.WriteAsync(context, topics, Surface.RestV3);
            return;
        }
        var (name, surface, title) = ApiDocumentation.Documents.FirstOrDefault(one => one.Name.Equals(wanted, StringComparison.OrdinalIgnoreCase));
        if (name is null)
            throw new ProblemException(StatusCodes.Status404NotFound, $"The OpenAPI document '{documentName}' does not exist. "
                + $"Use one of {string.Join(", ", ApiDocumentation.Documents.Select(one => one.Name))}, topics.");
        var complete = await CompleteAsync(context);
        var text = Derived.GetOrAdd((name, isOlder), _ => Derive(complete, name, surface, isOlder, endpoints));
        var document = JsonNode.Parse(text)!.AsObject();
        document["info"]!["title"] = title;
        await ParameterExamples.AddClusterAsync(document, gateway, context.RequestAborted);
        await OpenApiJson.WriteAsync(context, document, surface);
    }

    private static async Task<string> CompleteAsync(HttpContext context)
    {
        await Generating.WaitAsync(context.RequestAborted);
        try
        {
            return _complete ??= await GenerateAsync(context.RequestServices);
        }
        finally
        {
            Generating.Release();
        }
    }

    private static async Task<string> GenerateAsync(IServiceProvider services)
    {
        var generated = await services.GetRequiredKeyedService<IOpenApiDocumentProvider>(ApiDocumentation.DocumentName).GetOpenApiDocumentAsync();
        var document = JsonNode.Parse(await generated.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1))!.AsObject();
        OpenApiSchemas.Correct(document);
        OpenApiJson.AddSecurity(document);
        return document.ToJsonString();
    }

    private static string Derive(string complete, string name, Surface? surface, bool isOlder, EndpointDataSource endpoints)
    {
        var isRecommended = name == ApiDocumentation.RecommendedName;
        var document = JsonNode.Parse(complete)!.AsObject();
        if (surface is not null)
        {
            var operationIds = from endpoint in endpoints.Endpoints
                               where endpoint.Metadata.GetMetadata<SurfaceMetadata>()?.Surface == surface
                               where !isRecommended || endpoint.Metadata.GetMetadata<Recommended>() is not null
                               select endpoint.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;
            KeepOperations(document, [.. operationIds]);
        }
        if (isRecommended)
            RecommendedDocument.Complete(document);
        RemoveUnusedSchemas(document);
        if (isOlder)
            OpenApiSchemas.ConvertToVersion30(document);
        return document.ToJsonString();
    }

    // All operations of a path belong to the same surface.
    private static void KeepOperations(JsonObject document, HashSet<string?> operationIds)
    {
        var paths = document["paths"]!.AsObject();
        var tags = new HashSet<string?>();
        foreach (var (path, item) in paths.ToList())
        {
            var operations = item!.AsObject().Select(method => method.Value!).ToList();
            if (operationIds.Contains((string?)operations[0]["operationId"]))
                tags.UnionWith(operations.SelectMany(operation => operation["tags"]!.AsArray().GetValues<string>()));
            else
                paths.Remove(path);
        }
        document["tags"]!.AsArray().RemoveAll(tag => !tags.Contains((string?)tag!["name"]));
    }

    private static void RemoveUnusedSchemas(JsonObject document)
    {
        var schemas = document["components"]!["schemas"]!.AsObject();
        var used = new HashSet<string>(StringComparer.Ordinal);
        var pending = new Queue<JsonNode?>([document["paths"]]);
        while (pending.TryDequeue(out var node))
        {
            foreach (var reference in OpenApiSchemas.ObjectsIn(node).Select(one => (string?)one["$ref"]).OfType<string>())
            {
                var name = reference[OpenApiJson.SchemaPrefix.Length..];
                if (used.Add(name))
                    pending.Enqueue(schemas[name]);
            }
        }
        foreach (var name in schemas.Select(schema => schema.Key).Except(used).ToList())
            schemas.Remove(name);
    }
}
