using System.Collections.Concurrent;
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
                    Record(context, body.Text(isCompressed: response.Headers.ContentEncoding == "gzip"));
            }
        }

        private void Record(HttpContext context, string body)
        {
            var request = context.Request;
            var operationId = context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName;
            OpenApiContract? contract = null;
            if (request.RouteValues["topicName"] is string topic && request.Path.Value!.Split(':')[0] == TypedRecordEndpoints.PathOf(topic))
            {
                // topics.json changes with every registration, so this takes the content that it has now.
                var services = context.RequestServices;
                var document = new TopicDocument(services.GetRequiredService<RegistryReader>(), services.GetRequiredService<ApiOptions>()).Write([topic]);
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
