using OpenTelemetry;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Platform.Client.Admin;
using Platform.Client.Diagnostics;

namespace Platform.Tests.Servers;

/// <summary>Runs alone, because a listener on the client's spans makes all producers of this process add headers.</summary>
[CollectionDefinition(nameof(TracedProcess), DisableParallelization = true)]
public sealed class TracedProcess;

[Collection(nameof(TracedProcess))]
[Trait("Suite", "Slow")]
public sealed class OtlpExportTests
{
    [Fact, Requires(Need.Unix)]
    public async Task A_receiver_sees_one_trace_from_an_http_produce_to_the_consumer()
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        await using var server = new ServerProcess(ServerProcess.Dev(), $"OTEL_EXPORTER_OTLP_ENDPOINT={receiver.GrpcUrl}");
        await server.UntilReadyAsync();
        var (kafka, rest) = (server.AddressOf("kafka"), server.AddressOf("rest"));
        await Records.CreateTopicsAsync(kafka, new NewTopic("orders"), new NewTopic("untraced"));
        using var http = new HttpClient();
        await http.GetStringAsync($"{rest}/health/live");
        await http.GetStringAsync($"{server.AddressOf("dashboard")}/c/local");

        await Records.PostAsync(new Uri($"{rest}/topics/orders"), Records.V2Body, Records.TraceParent);
        await Records.PostAsync(new Uri($"{rest}/topics/untraced"), Records.V2Body, traceParent: null);
        await ConsumeTracedAsync(kafka, "orders", receiver);
        var newTrace = Assert.Single(await Records.HeadersAsync(kafka, "untraced"));
        Assert.Equal(0, await server.TerminateAsync());

        var request = Assert.Single(receiver.Spans, span => span is { Service: "platform-dev", TraceId: Records.TraceId });
        var process = Assert.Single(receiver.Spans, span => span.Service == "billing");
        Assert.Equal(Records.CallerSpanId, request.ParentId);
        Assert.Equal(("process orders", Records.TraceId, request.SpanId), (process.Name, process.TraceId, process.ParentId));
        Assert.Contains(receiver.Spans, span => newTrace == $"traceparent=00-{span.TraceId}-{span.SpanId}-01");
        Assert.All(receiver.Spans.Where(span => span.Service == "platform-dev"), span => Assert.StartsWith("POST /topics/{", span.Name));
        Assert.DoesNotContain(server.Errors.Lines, line => line.Contains("OTLP"));
    }

    [Fact, Requires(Need.Linux)]
    public async Task The_export_of_metrics_is_bounded_with_many_topics_and_partitions()
    {
        const int SeriesWithOverflow = 2_001;
        await using var receiver = await OtlpReceiver.StartAsync();
        var port = Ports.Free();
        await using var server = new ServerProcess(ServerProcess.Broker(port), $"OTEL_EXPORTER_OTLP_METRICS_ENDPOINT={receiver.HttpUrl}/v1/metrics",
            "OTEL_EXPORTER_OTLP_PROTOCOL=http/protobuf", "OTEL_METRIC_EXPORT_INTERVAL=500", "OTEL_SERVICE_NAME=east");
        await server.UntilReadyAsync();

        await Records.CreateTopicsAsync($"127.0.0.1:{port}", [.. Enumerable.Range(0, 2_100).Select(number => new NewTopic($"topic-{number}"))]);
        await Eventually.TrueAsync(() => receiver.Metrics.Any(metric => metric.Series >= SeriesWithOverflow));

        Assert.Contains(new ReceivedMetric("east", "kafka_server_replicamanager_underreplicatedpartitions", 1), receiver.Metrics);
        Assert.Equal(SeriesWithOverflow, receiver.Metrics.Max(metric => metric.Series));
        Assert.DoesNotContain(receiver.Metrics, metric => metric.Name == "kafka_log_log_size");
        Assert.Contains("OpenTelemetry", server.MappedFiles);
    }

    [Theory, Requires(Need.Linux)]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=")]
    [InlineData("OTEL_EXPORTER_OTLP_ENDPOINT=unused", "OTEL_SDK_DISABLED=true")]
    public async Task OpenTelemetry_is_not_loaded_while_the_export_is_off(params string[] variables)
    {
        await using var server = new ServerProcess(ServerProcess.Broker(Ports.Free()), variables);

        await server.UntilReadyAsync();

        Assert.Contains("Platform.Broker.dll", server.MappedFiles);
        Assert.DoesNotContain("OpenTelemetry", server.MappedFiles);
    }

    [Fact, Requires(Need.Unix)]
    public async Task A_failed_export_is_reported_and_the_server_keeps_running()
    {
        await using var server = new ServerProcess(
            ServerProcess.Broker(Ports.Free()), $"OTEL_EXPORTER_OTLP_ENDPOINT=http://127.0.0.1:{Ports.Free()}", "OTEL_METRIC_EXPORT_INTERVAL=200");
        await server.UntilReadyAsync();

        await Eventually.TrueAsync(() => server.Errors.Lines.Any(line => line.StartsWith("warning: OTLP export failed", StringComparison.Ordinal)));

        Assert.Equal(0, await server.TerminateAsync());
    }

    [Theory]
    [InlineData("GRPC", null)]
    [InlineData("thrift", "PROTOCOL is ignored, because 'thrift' is not supported")]
    [InlineData("http/json", "http/json is not supported, so http/protobuf is used")]
    public async Task Invalid_variables_cause_warnings_and_the_export_continues(string protocol, string? warning)
    {
        await using var receiver = await OtlpReceiver.StartAsync();
        await using var server = new ServerProcess(ServerProcess.Broker(Ports.Free()),
            $"OTEL_EXPORTER_OTLP_ENDPOINT={(protocol == "http/json" ? receiver.HttpUrl : receiver.GrpcUrl)}",
            $"OTEL_EXPORTER_OTLP_PROTOCOL={protocol}", "OTEL_EXPORTER_OTLP_METRICS_ENDPOINT=collector",
            "OTEL_EXPORTER_OTLP_HEADERS=token", "OTEL_EXPORTER_OTLP_TIMEOUT=10s", "OTEL_METRIC_EXPORT_INTERVAL=200");
        await server.UntilReadyAsync();

        await Eventually.TrueAsync(() => receiver.Metrics.Any());

        var warnings = string.Join('\n', server.Errors.Lines.Where(line => line.StartsWith("warning: OTEL_")));
        Assert.Contains("METRICS_ENDPOINT is ignored, because it is not an http or https URL", warnings);
        Assert.Contains("HEADERS is ignored, because it is not a list", warnings);
        Assert.Contains("TIMEOUT is ignored, because '10s' is not a number of milliseconds", warnings);
        if (warning is null)
            Assert.DoesNotContain("PROTOCOL", warnings);
        else
            Assert.Contains(warning, warnings);
    }

    // As an application does it, with its own SDK.
    private static async Task ConsumeTracedAsync(string servers, string topic, OtlpReceiver receiver)
    {
        using var tracing = Sdk.CreateTracerProviderBuilder().ConfigureResource(resource => resource.AddService("billing"))
            .AddSource(KafkaTelemetry.Name).AddOtlpExporter(exporter => exporter.Endpoint = new Uri(receiver.GrpcUrl)).Build();
        await Records.ReadFirstAsync(servers, topic, (consumer, record) =>
        {
            using var activity = consumer.StartActivity(record);
            return activity;
        });
        Assert.True(await Task.Run(() => tracing.ForceFlush()));
    }
}
