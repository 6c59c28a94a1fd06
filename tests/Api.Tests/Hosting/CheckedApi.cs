using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Platform.Api.Hosting;
using Platform.Api.RestProxy.TopicSchemas;
using Platform.Api.SchemaRegistry.Registration;

namespace Platform.Api.Tests.Hosting;

/// <summary>Builds the API for every test. Disposing it fails if any response did not match the served OpenAPI document.</summary>
internal static class CheckedApi
{
    public static WebApplication Build(ApiOptions options, Action<IServiceCollection>? replace = null) => ApiHost.Build(options, services =>
    {
        replace?.Invoke(services);
        services.AddSingleton<IStartupFilter, ResponseRecorder>();
    });

    private sealed class ResponseRecorder : IStartupFilter, IAsyncDisposable
    {
        private readonly ConcurrentQueue<(RecordedResponse Response, OpenApiContract? Contract)> _responses = new();

        public Action<IApplicationBuilder> Configure(Action<IApplicationBuilder> next) => app => next(app.Use(RecordAsync));

        public async ValueTask DisposeAsync()
        {
            if (_responses.IsEmpty)
                return;
            var served = await OpenApiContract.Served;
            var violations = _responses.Distinct().SelectMany(one => (one.Contract ?? served).Check(one.Response)).Distinct().Take(20).ToList();
            Assert.True(violations.Count == 0, $"Responses do not match their OpenAPI document:\n{string.Join('\n', violations)}");
        }

        private async Task RecordAsync(HttpContext context, RequestDelegate next)
        {
            var response = context.Response;
            using var body = new RecordingStream(response.Body);
            response.Body = body;
            // topics.json changes with every registration, which a test can send as soon as it has this response.
            var topicDocument = new Lazy<JsonNode?>(() => TopicDocumentOf(context));
            response.OnStarting(() => Task.FromResult(topicDocument.Value));
            try
            {
                await next(context);
                if (response.BodyWriter.UnflushedBytes > 0)
                    await response.BodyWriter.FlushAsync();
            }
            finally
            {
                // OpenAPI does not describe HEAD, OPTIONS or a request that its client abandoned.
                if (context.Request.Method is not ("HEAD" or "OPTIONS") && response.StatusCode != StatusCodes.Status499ClientClosedRequest)
                    Record(context, body.Text(response.Headers.ContentEncoding == "gzip"), topicDocument.Value);
            }
        }

        /// <summary>Returns null unless the request is for the typed route of a topic.</summary>
        private static JsonNode? TopicDocumentOf(HttpContext context)
        {
            var request = context.Request;
            if (request.RouteValues["topicName"] is not string topic
                || request.Path.Value!.Split(':')[0] != TypedRecordEndpoints.PathOf(topic))
                return null;
            var registry = context.RequestServices.GetRequiredService<RegistryReader>();
            return new TopicDocument(registry, context.RequestServices.GetRequiredService<ApiOptions>()).Write([topic]);
        }

        private void Record(HttpContext context, string body, JsonNode? document)
        {
            var request = context.Request;
            var operationId = context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;
            OpenApiContract? contract = null;
            if (document is not null)
            {
                operationId = (string?)document["paths"]![request.Path.Value!]?[request.Method.ToLowerInvariant()]?["operationId"];
                // The document has no topic without a schema.
                if (operationId is null && context.Response.StatusCode < StatusCodes.Status400BadRequest)
                    return;
                contract = new OpenApiContract(document.ToJsonString()) { AllowsUndeclaredMembers = true };
            }
            var mediaType = context.Response.ContentType?.Split(';')[0];
            var response = new RecordedResponse(operationId, request.Path.Value ?? "", context.Response.StatusCode, mediaType, body);
            _responses.Enqueue((response with { IsAborted = context.RequestAborted.IsCancellationRequested }, contract));
        }
    }
}
