using System.Text.Json.Serialization;
using System.Text.Json.Serialization.Metadata;
using Microsoft.AspNetCore.Http.Json;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Platform.Api.Http;
using Platform.Api.RestProxy.TopicSchemas;

namespace Platform.Api.Hosting;

/// <summary>
/// The OpenAPI documents, one of everything and one of each surface, each also as OpenAPI 3.0 for older generators; and
/// the page that shows them.
/// </summary>
internal static class ApiDocumentation
{
    /// <summary>Everything in one document.</summary>
    public const string DocumentName = "v1";

    /// <summary>Only the routes that are marked as <see cref="Recommended"/>. Swagger UI opens with them.</summary>
    public const string RecommendedName = "http";

    /// <summary>Names of the documents, and the surface that each shows; null shows all.</summary>
    public static readonly IReadOnlyList<(string Name, Surface? Surface, string Title)> Documents =
    [
        (RecommendedName, Surface.RestV3, "Platform: topics and queues"),
        (DocumentName, null, "Platform: schema registry and REST proxy"),
        ("registry", Surface.Registry, "Platform: schema registry"),
        ("rest-v2", Surface.RestV2, "Platform: REST proxy v2"),
        ("rest-v3", Surface.RestV3, "Platform: REST proxy v3"),
    ];

    private static readonly JsonSerializerContext[] Shapes = [RegistryJsonContext.Default, V2JsonContext.Default, V3JsonContext.Default];

    public static IServiceCollection AddApiDocumentation(this IServiceCollection services)
    {
        services.Configure<JsonOptions>(json =>
        {
            // Otherwise every number would be documented as a number or a text.
            json.SerializerOptions.NumberHandling = JsonNumberHandling.Strict;
            json.SerializerOptions.TypeInfoResolver = json.SerializerOptions.TypeInfoResolver!.WithAddedModifier(TakeNames);
        });
        return services.AddOpenApi(DocumentName, Describe);
    }

    // All surfaces are documented with the same options, but each has its own way to name members.
    private static void TakeNames(JsonTypeInfo shown)
    {
        if (Shapes.Select(surface => surface.GetTypeInfo(shown.Type)).FirstOrDefault(type => type is not null) is { } served)
            foreach (var (property, own) in shown.Properties.Zip(served.Properties))
                property.Name = own.Name;
    }

    /// <summary>The page shows what is served on its port: it sends what people try there.</summary>
    public static void UseApiDocumentation(this IApplicationBuilder app)
    {
        var all = new SurfacePort(ServesRegistry: true, ServesRest: true);
        foreach (var port in (SurfacePort[])[all, all with { ServesRest = false }, all with { ServesRegistry = false }])
        {
            var served = Documents.Where(one => one.Surface is { } surface ? port.Serves(surface) : port == all).ToList();
            app.UseWhen(context => (context.Features.Get<SurfacePort>() ?? all) == port, branch => branch.UseSwaggerUI(page =>
            {
                page.RoutePrefix = "swagger";
                page.DocumentTitle = "Platform API";
                // By default the page sends the document's address to a validator on the internet.
                page.EnableValidator("none");
                foreach (var (name, _, title) in served)
                {
                    page.SwaggerEndpoint(OpenApiJson.SwaggerUiUrlOf(name), title);
                    if (name == RecommendedName)
                        page.SwaggerEndpoint(OpenApiJson.SwaggerUiUrlOf(TopicDocumentEndpoint.Name), "Platform: your topics and queues, with their types");
                }
            }));
        }
    }

    private static void Describe(OpenApiOptions openApi)
    {
        openApi.AddSchemaTransformer(SchemaTypeDescriptions.AddAsync);
        openApi.ShouldInclude = _ => true;
        openApi.AddDocumentTransformer((document, _, _) =>
        {
            document.Info.Description =
                "Compatible with Confluent's APIs of the same name, with the same operation ids. Errors are {\"error_code\", \"message\"}.";
            return Task.CompletedTask;
        });
        openApi.AddOperationTransformer((operation, context, _) =>
        {
            // The registry accepts this type, but a generator that sees it makes the body a file.
            operation.RequestBody?.Content?.Remove(MediaTypes.OctetStream);
            // Only the router needs this type. The body of such a route is a string, or else any JSON value.
            if (operation.RequestBody?.Content?.Remove("*/*") == true)
                ((OpenApiMediaType)operation.RequestBody.Content[MediaTypes.Json]).Schema = new OpenApiSchema();
            QueryLists.Describe(operation, context.Description);
            SharedParameters.AddTo(operation, context.Description);
            OperationExamples.AddTo(operation, context.Description);
            ParameterExamples.AddTo(operation, context.Description);
            SharedResponses.AddTo(operation, context.Description, context.Document);
            return Task.CompletedTask;
        });
    }
}
