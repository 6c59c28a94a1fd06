using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.OpenApi;
using Platform.Api.Http;

namespace Platform.Api.Hosting;

/// <summary>Describes the responses that do not follow from the return type of an endpoint.</summary>
internal static class SharedResponses
{
    public static void AddTo(OpenApiOperation operation, ApiDescription endpoint, OpenApiDocument? document)
    {
        var responses = operation.Responses ??= [];
        var metadata = endpoint.ActionDescriptor.EndpointMetadata;
        // A schema's text is not a JSON string, although its media type is JSON. Generated clients must not parse it.
        if (metadata.OfType<UnparsedBody>().Any())
        {
            foreach (var content in responses["200"].Content!.Values.Cast<OpenApiMediaType>())
                content.Schema = new OpenApiSchema { Type = JsonSchemaType.String, Format = "binary" };
        }
        var error = new OpenApiMediaType { Schema = new OpenApiSchemaReference(nameof(ErrorResponse), document) };
        var mediaType = EndpointMetadata.SurfaceOf(endpoint) is { } surface ? MediaTypes.Of(surface)[0] : MediaTypes.Json;
        responses["default"] = new OpenApiResponse
        {
            Description = $"Any other error. A client that accepts {ProblemDetails.MediaType} gets all errors with the additional members of RFC 9457.",
            Content = new Dictionary<string, IOpenApiMediaType>
            {
                [mediaType] = error,
                [ProblemDetails.MediaType] = error,
            },
        };
    }
}
