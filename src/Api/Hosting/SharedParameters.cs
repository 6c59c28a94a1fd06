using Microsoft.AspNetCore.Mvc.ApiExplorer;
using Microsoft.OpenApi;
using Platform.Api.Http;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Topics;

namespace Platform.Api.Hosting;

/// <summary>Parameters that follow from what an endpoint is, so that none has to declare them.</summary>
internal static class SharedParameters
{
    public static void AddTo(OpenApiOperation operation, ApiDescription endpoint)
    {
        if (endpoint.SupportedResponseTypes.Any(answer => IsList(answer.Type)))
        {
            Add(operation, ParameterLocation.Query, ListPage.SizeName, JsonSchemaType.Integer,
                "Maximum number of entries per page. Without it, the full list is returned. metadata.next is the URL of the next page.");
            Add(operation, ParameterLocation.Query, ListPage.TokenName, JsonSchemaType.String,
                "Token of the page to return, from metadata.next.");
        }
        if (endpoint.HttpMethod == HttpMethods.Post && IdempotencyMiddleware.IsTakenBy(EndpointMetadata.SurfaceOf(endpoint)))
            Add(operation, ParameterLocation.Header, IdempotencyMiddleware.Header, JsonSchemaType.String,
                IdempotencyMiddleware.Description);
        if (endpoint.ActionDescriptor.EndpointMetadata.OfType<OwnMediaTypes>().Any(own => own.Types.Contains(ConsumeEndpoints.EventStream)))
            Add(operation, ParameterLocation.Header, "Last-Event-ID", JsonSchemaType.String,
                "Id of the last event that the client received. The stream resumes after it.");
    }

    private static bool IsList(Type? type) =>
        type == typeof(KafkaDeletedTopicList) || (type is { IsGenericType: true } && type.GetGenericTypeDefinition() == typeof(ResourceList<>));

    private static void Add(
        OpenApiOperation operation, ParameterLocation place, string name, JsonSchemaType type, string description) =>
        (operation.Parameters ??= []).Add(new OpenApiParameter
        {
            Name = name,
            In = place,
            Schema = new OpenApiSchema { Type = type },
            Description = description,
        });
}
