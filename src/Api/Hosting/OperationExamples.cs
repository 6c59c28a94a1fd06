using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.OpenApi;
using Platform.Api.Http;

namespace Platform.Api.Hosting;

/// <summary>Examples of bodies, which tell more than their schemas, and of every error.</summary>
internal static class OperationExamples
{
    public static void AddTo(OpenApiOperation operation, ApiDescription endpoint)
    {
        foreach (var (mediaType, content) in operation.RequestBody?.Content?.ToList() ?? [])
            ((OpenApiMediaType)content).Example = RequestExamples.Of(operation.OperationId ?? "", mediaType);
        foreach (var error in endpoint.ActionDescriptor.EndpointMetadata.OfType<ErrorExample>())
            Add(operation, error);
    }

    private static void Add(OpenApiOperation operation, ErrorExample error)
    {
        var status = error.Problem.Status.ToString(CultureInfo.InvariantCulture);
        if (error.IsAboutBody && operation.RequestBody is null)
            operation.Responses?.Remove(status);
        if (operation.Responses?.TryGetValue(status, out var response) != true || response?.Content is null)
            return;
        foreach (var content in response.Content.Values.Cast<OpenApiMediaType>())
            content.Example = JsonSerializer.SerializeToNode(error.Problem.ToResponse(), ErrorJson.Default.ErrorResponse);
    }
}
