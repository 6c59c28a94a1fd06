using System.Text.Json.Nodes;
using Microsoft.AspNetCore.OpenApi;
using Microsoft.OpenApi;
using Platform.Api.Http;

namespace Platform.Api.Hosting;

/// <summary>The OpenAPI document of an API that has a port for itself, and the page that shows it.</summary>
internal sealed class SingleDocument(string name, string title, string description)
{
    public string Name => name;

    /// <summary>Each API calls AddOpenApi itself, because the descriptions come from the calling project.</summary>
    public static void Configure(OpenApiOptions openApi)
    {
        openApi.ShouldInclude = _ => true;
        openApi.AddOperationTransformer((operation, context, _) =>
        {
            // Such an endpoint accepts any media type, but a generated client needs just one.
            operation.RequestBody?.Content?.Remove("*/*");
            SharedResponses.AddTo(operation, context.Description, context.Document);
            return Task.CompletedTask;
        });
    }

    public void Serve(WebApplication app)
    {
        app.UseSwaggerUI(page =>
        {
            page.DocumentTitle = title;
            // By default the page sends the document's URL to a validator on the internet.
            page.EnableValidator("none");
            page.SwaggerEndpoint(OpenApiJson.SwaggerUiUrlOf(name), title);
        });
        app.MapGet(OpenApiJson.PathOf(name), context => WriteAsync(context, isOlder: false)).ExcludeFromDescription();
        app.MapGet(OpenApiJson.PathOf(name + OpenApiJson.OlderSuffix), context => WriteAsync(context, isOlder: true)).ExcludeFromDescription();
    }

    private async Task WriteAsync(HttpContext context, bool isOlder)
    {
        var generated = await context.RequestServices.GetRequiredKeyedService<IOpenApiDocumentProvider>(name).GetOpenApiDocumentAsync();
        generated.Info.Title = title;
        generated.Info.Description = description;
        var document = JsonNode.Parse(await generated.SerializeAsJsonAsync(OpenApiSpecVersion.OpenApi3_1))!.AsObject();
        OpenApiSchemas.Correct(document);
        OpenApiJson.AddSecurity(document);
        if (isOlder)
            OpenApiSchemas.ConvertToVersion30(document);
        await OpenApiJson.WriteAsync(context, document, surface: null);
    }
}
