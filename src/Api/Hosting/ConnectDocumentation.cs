using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Platform.Api.Http;

namespace Platform.Api.Hosting;

/// <summary>The OpenAPI document of the Connect API, and the page that shows it.</summary>
internal static class ConnectDocumentation
{
    private const string DocumentName = "connect";
    private const string Title = "Platform: Kafka Connect";

    public static IServiceCollection AddConnectDocumentation(this IServiceCollection services) => services.AddOpenApi(DocumentName, openApi =>
    {
        openApi.ShouldInclude = _ => true;
        openApi.AddOperationTransformer((operation, context, _) =>
        {
            SharedResponses.AddTo(operation, context.Description, context.Document);
            return Task.CompletedTask;
        });
    });

    public static void UseConnectDocumentation(this WebApplication app)
    {
        app.UseSwaggerUI(page =>
        {
            page.DocumentTitle = Title;
            // By default the page sends the document's URL to a validator on the internet.
            page.EnableValidator("none");
            page.SwaggerEndpoint(".." + ApiDocumentation.PathOf(DocumentName), Title);
        });
        app.MapGet(ApiDocumentation.PathOf(DocumentName), context => WriteAsync(context, isOlder: false)).ExcludeFromDescription();
        app.MapGet(ApiDocumentation.PathOf(DocumentName + ApiDocumentation.OlderSuffix), context => WriteAsync(context, isOlder: true))
            .ExcludeFromDescription();
    }

    private static async Task WriteAsync(HttpContext context, bool isOlder)
    {
        var generated = await context.RequestServices.GetRequiredKeyedService<IOpenApiDocumentProvider>(DocumentName).GetOpenApiDocumentAsync();
        generated.Info.Title = Title;
        generated.Info.Description = "Compatible with the REST API of Apache Kafka Connect, with the same operation ids.";
        var document = JsonNode.Parse(await generated.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1))!.AsObject();
        OpenApiSchemas.Correct(document);
        OpenApiJson.AddSecurity(document);
        if (isOlder)
            OpenApiSchemas.ConvertToVersion30(document);
        await OpenApiJson.WriteAsync(context, document, surface: null);
    }
}
