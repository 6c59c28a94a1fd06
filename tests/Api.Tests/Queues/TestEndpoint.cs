using System.Collections.Concurrent;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.DependencyInjection;

namespace Platform.Api.Tests.Queues;

/// <summary>The receiver of a webhook on loopback. It serves requests concurrently.</summary>
internal sealed class TestEndpoint : IAsyncDisposable
{
    private readonly WebApplication _app;

    private TestEndpoint()
    {
        var builder = WebApplication.CreateEmptyBuilder(new WebApplicationOptions());
        builder.WebHost.UseKestrelCore().UseUrls("http://127.0.0.1:0");
        builder.Services.AddRoutingCore();
        _app = builder.Build();
        _app.Run(ServeAsync);
    }

    public string Url => _app.Urls.First();

    /// <summary>The status for a record, by its number.</summary>
    public Func<int, int> StatusOf { get; set; } = _ => 204;

    /// <summary>Runs before each response is sent.</summary>
    public Func<HttpResponse, Task> BeforeResponse { get; set; } = _ => Task.CompletedTask;

    public ConcurrentQueue<Request> Requests { get; } = [];

    /// <summary>Also has the requests whose body is only a value. They get the status 200.</summary>
    public ConcurrentQueue<(string Body, Dictionary<string, string> Headers)> RawRequests { get; } = [];

    public static async Task<TestEndpoint> StartAsync()
    {
        var endpoint = new TestEndpoint();
        await endpoint._app.StartAsync();
        return endpoint;
    }

    public Task UntilAcceptedAsync(IEnumerable<int> numbers) => Eventually.TrueAsync(() =>
        Requests.Where(request => request.Status == 204).Select(request => request.Number).ToHashSet().SetEquals(numbers));

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private async Task ServeAsync(HttpContext context)
    {
        using var reader = new StreamReader(context.Request.Body);
        var text = await reader.ReadToEndAsync();
        RawRequests.Enqueue((text, context.Request.Headers.ToDictionary(one => one.Key, one => one.Value.ToString())));
        if (context.Request.Headers.ContainsKey("Kafka-Topic"))
            return;
        var body = JsonElement.Parse(text);
        var number = int.Parse(body.GetProperty("value").GetProperty("data").GetString()!);
        context.Response.StatusCode = StatusOf(number);
        Requests.Enqueue(new(number, body.GetProperty("attempt").GetInt32(), context.Response.StatusCode,
            context.Request.Headers["webhook-id"].ToString(), DateTimeOffset.UtcNow));
        await BeforeResponse(context.Response);
    }

    public sealed record Request(int Number, int Attempt, int Status, string Id, DateTimeOffset At);
}
