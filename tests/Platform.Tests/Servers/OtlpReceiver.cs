using System.Collections.Concurrent;
using System.Net;
using Google.Protobuf;
using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Hosting;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Server.Kestrel.Core;
using Microsoft.Extensions.Logging;

namespace Platform.Tests.Servers;

internal sealed record ReceivedSpan(string Service, string Name, string TraceId, string SpanId, string ParentId);

internal sealed record ReceivedMetric(string Service, string Name, int Series);

/// <summary>Receives OTLP over gRPC and HTTP on loopback. The field numbers are those of opentelemetry-proto.</summary>
internal sealed class OtlpReceiver : IAsyncDisposable
{
    private const int GrpcPrefixBytes = 5;

    private readonly WebApplication _app;

    private OtlpReceiver()
    {
        var builder = WebApplication.CreateSlimBuilder(["--hostBuilder:reloadConfigOnChange=false"]);
        builder.Logging.ClearProviders();
        builder.WebHost.ConfigureKestrel(kestrel =>
        {
            kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http2);
            kestrel.Listen(IPAddress.Loopback, 0, listener => listener.Protocols = HttpProtocols.Http1);
        });
        _app = builder.Build();
        _app.MapPost("/opentelemetry.proto.collector.trace.v1.TraceService/Export", context => GrpcAsync(context, AddSpans));
        _app.MapPost("/opentelemetry.proto.collector.metrics.v1.MetricsService/Export", context => GrpcAsync(context, AddMetrics));
        _app.MapPost("/v1/traces", async context => AddSpans(await BodyAsync(context)));
        _app.MapPost("/v1/metrics", async context => AddMetrics(await BodyAsync(context)));
    }

    public string GrpcUrl => _app.Urls.First();

    public string HttpUrl => _app.Urls.Last();

    public ConcurrentQueue<ReceivedSpan> Spans { get; } = new();

    public ConcurrentQueue<ReceivedMetric> Metrics { get; } = new();

    public static async Task<OtlpReceiver> StartAsync()
    {
        var receiver = new OtlpReceiver();
        await receiver._app.StartAsync();
        return receiver;
    }

    public ValueTask DisposeAsync() => _app.DisposeAsync();

    private static async Task GrpcAsync(HttpContext context, Action<ByteString> add)
    {
        add(ByteString.CopyFrom((await BodyAsync(context)).Span[GrpcPrefixBytes..]));
        context.Response.ContentType = "application/grpc";
        await context.Response.Body.WriteAsync(new byte[GrpcPrefixBytes]);
        context.Response.AppendTrailer("grpc-status", "0");
    }

    private static Task<ByteString> BodyAsync(HttpContext context) => ByteString.FromStreamAsync(context.Request.Body);

    private void AddSpans(ByteString request)
    {
        foreach (var (service, span) in Items(request))
            Spans.Enqueue(new ReceivedSpan(service, Field(span, 5).ToStringUtf8(), Hex(span, 1), Hex(span, 2), Hex(span, 4)));
    }

    private void AddMetrics(ByteString request)
    {
        int[] gaugeSumAndHistogram = [5, 7, 9];
        foreach (var (service, metric) in Items(request))
        {
            var points = gaugeSumAndHistogram.Sum(kind => Fields(Field(metric, kind), 1).Count);
            Metrics.Enqueue(new ReceivedMetric(service, Field(metric, 1).ToStringUtf8(), points));
        }
    }

    // Both signals nest their items in resources and scopes.
    private static IEnumerable<(string Service, ByteString Item)> Items(ByteString request) =>
        from resource in Fields(request, 1)
        let name = Fields(Field(resource, 1), 1).Single(attribute => Field(attribute, 1).ToStringUtf8() == "service.name")
        from scope in Fields(resource, 2)
        from item in Fields(scope, 2)
        select (Field(Field(name, 2), 1).ToStringUtf8(), item);

    private static string Hex(ByteString message, int number) => Convert.ToHexStringLower(Field(message, number).Span);

    private static ByteString Field(ByteString message, int number) => Fields(message, number).LastOrDefault(ByteString.Empty);

    private static List<ByteString> Fields(ByteString message, int number)
    {
        var values = new List<ByteString>();
        using var input = message.CreateCodedInput();
        for (var tag = input.ReadTag(); tag != 0; tag = input.ReadTag())
        {
            if (tag == WireFormat.MakeTag(number, WireFormat.WireType.LengthDelimited))
                values.Add(input.ReadBytes());
            else
                input.SkipLastField();
        }
        return values;
    }
}
