using System.Diagnostics;
using System.Net;
using System.Text.Json;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;

namespace Platform.Load.Queues;

/// <summary>
/// Reads each POST and responds with 204. GET returns their count, the time from the first to the last, and the first
/// request. DELETE starts a new count.
/// </summary>
internal sealed class WebhookEndpoint
{
    private long _count;
    private long _firstAt;
    private long _lastAt;
    private string? _body;
    private Dictionary<string, string>? _headers;

    public async Task RunAsync()
    {
        var builder = WebApplication.CreateEmptyBuilder(new());
        builder.WebHost.UseKestrelCore().ConfigureKestrel(kestrel => kestrel.Listen(IPAddress.Loopback, 0));
        await using var app = builder.Build();
        app.Run(context => HttpMethods.IsPost(context.Request.Method) ? CountAsync(context) : ReportAsync(context));
        app.Lifetime.ApplicationStarted.Register(() => Console.WriteLine($"ready: {app.Urls.Single()}"));
        await app.RunAsync();
    }

    private async Task CountAsync(HttpContext context)
    {
        var now = Stopwatch.GetTimestamp();
        _lastAt = now;
        context.Response.StatusCode = StatusCodes.Status204NoContent;
        if (Interlocked.Increment(ref _count) > 1)
        {
            await context.Request.BodyReader.CopyToAsync(Stream.Null);
            return;
        }
        _firstAt = now;
        _headers = context.Request.Headers.ToDictionary(header => header.Key, header => header.Value.ToString());
        using var reader = new StreamReader(context.Request.Body);
        _body = await reader.ReadToEndAsync();
    }

    private Task ReportAsync(HttpContext context)
    {
        if (HttpMethods.IsDelete(context.Request.Method))
            _count = 0;
        var seconds = Stopwatch.GetElapsedTime(_firstAt, _lastAt).TotalSeconds;
        var report = new { count = _count, seconds, headers = _headers, body = _body };
        return context.Response.WriteAsync(JsonSerializer.Serialize(report));
    }
}
