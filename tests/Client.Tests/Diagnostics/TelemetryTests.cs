using System.Collections.Concurrent;
using System.Diagnostics;
using System.Diagnostics.Metrics;
using Microsoft.Extensions.Hosting;
using Platform.Client.Consuming;
using Platform.Client.Diagnostics;
using Platform.Client.Hosting;
using Platform.Client.Observability;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Client.Tests.Diagnostics;

/// <summary>A listener affects every client of the process, so these tests run alone.</summary>
[CollectionDefinition(nameof(TelemetryCollection), DisableParallelization = true)]
public sealed class TelemetryCollection;

/// <summary>Traces, metrics and logs.</summary>
[Collection(nameof(TelemetryCollection))]
public sealed class TelemetryTests : IAsyncLifetime
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(30);

    private readonly FakeCluster _cluster = new FakeCluster().WithTopic("orders");
    private readonly ConcurrentQueue<Activity> _spans = new();

    private ProducerOptions Options => new() { BootstrapServers = _cluster.BootstrapServers };

    public Task InitializeAsync() => Task.CompletedTask;

    public Task DisposeAsync() => _cluster.DisposeAsync().AsTask();

    [Fact]
    public async Task A_trace_continues_from_the_caller_through_the_record_to_the_handler()
    {
        using var listener = ListenToSpans();
        await using var producer = new KafkaProducer<string, string>(Options);
        using var request = new Activity("request") { TraceStateString = "vendor=1" }.Start();
        var sending = producer.SendAsync("orders", "key", "value");
        Assert.Same(request, Activity.Current);
        await sending;
        request.Stop();

        await RunHostAsync();

        var (send, process) = (_spans.First(), _spans.Last());
        Assert.Equal(("send orders", ActivityKind.Producer, request.SpanId), (send.DisplayName, send.Kind, send.ParentSpanId));
        Assert.Equal(0L, send.GetTagItem("messaging.kafka.offset"));
        Assert.Equal(("process orders", ActivityKind.Consumer, send.SpanId), (process.DisplayName, process.Kind, process.ParentSpanId));
        Assert.Equal((request.TraceId, "vendor=1"), (process.TraceId, process.TraceStateString));
    }

    [Fact]
    public async Task A_header_is_added_only_with_a_listener_and_never_replaces_one()
    {
        var forwarded = new RecordHeader("traceparent", "00-0af7651916cd43dd8448eb211c80319c-b7ad6b7169203331-01"u8.ToArray());
        await using var producer = new KafkaProducer<string, string>(Options);
        using var request = new Activity("request").Start();
        await producer.SendAsync("orders", "", "untraced");
        using var listener = ListenToSpans();
        await producer.SendAsync(new("orders", "", "forwarded") { Headers = new[] { forwarded } });
        await using var consumer = new KafkaConsumer(new() { BootstrapServers = _cluster.BootstrapServers, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign([new("orders", 0)]);

        var records = await consumer.PollAsync(Limit);

        Assert.Equal([0, 1], records.Select(record => record.Headers.Count));
        using var process = consumer.StartActivity(records[1]);
        Assert.Equal("b7ad6b7169203331", $"{process!.ParentSpanId}");
        Assert.Equal(process.ParentSpanId, Assert.Single(_spans.Single().Links).Context.SpanId);
    }

    [Fact]
    public async Task Metrics_have_opentelemetrys_names_and_stay_out_of_the_prometheus_page()
    {
        var measured = new ConcurrentQueue<string>();
        using var exporter = new PrometheusExporter();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == KafkaTelemetry.Name)
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, tags, _) => measured.Enqueue($"{instrument.Name} {value} {Values(tags)}"));
        listener.SetMeasurementEventCallback<double>((instrument, _, tags, _) => measured.Enqueue($"{instrument.Name} {Values(tags)}"));
        listener.Start();
        await using var producer = new KafkaProducer<string, string>(Options with { MaxRequestSize = 200 });

        await producer.SendAsync("orders", "key", "value");
        await Assert.ThrowsAsync<KafkaException>(() => producer.SendAsync("orders", "key", new string('x', 200)).AsTask());
        await RunHostAsync();

        Assert.Equal(
            [
                "messaging.client.sent.messages 1 kafka send send orders 0",
                "messaging.client.operation.duration kafka send send orders 0",
                "messaging.client.sent.messages 1 kafka send send orders MESSAGE_TOO_LARGE",
                "messaging.client.operation.duration kafka send send orders MESSAGE_TOO_LARGE",
                "messaging.process.duration kafka process process orders 0 workers",
                "messaging.client.consumed.messages 1 kafka poll receive orders 0 workers",
            ],
            measured);
        Assert.DoesNotContain("messaging", exporter.Render());
    }

    [Fact]
    public async Task A_failed_connection_and_a_failed_callback_are_logged()
    {
        var log = new LogLines { ShowsLevels = true };
        _cluster.Interfere<ApiVersionsRequest>(1, _ => new Reaction.Disconnect());
        await using var producer = new KafkaProducer<string, string>(Options with { LoggerFactory = log });

        await producer.PostAsync(new("orders", "key", "value"), (in _, _, _) => throw new InvalidDataException());
        await producer.FlushAsync();

        Assert.StartsWith($"Warning: Cannot connect to {_cluster.BootstrapServers}: ", log.Lines.First());
        Assert.Equal("Error: A delivery callback for orders-0 threw an exception", log.Lines.Last());
    }

    private static string Values(ReadOnlySpan<KeyValuePair<string, object?>> tags) => string.Join(' ', tags.ToArray().Select(tag => tag.Value));

    private ActivityListener ListenToSpans()
    {
        var listener = new ActivityListener
        {
            ShouldListenTo = source => source.Name == KafkaTelemetry.Name,
            Sample = (ref _) => ActivitySamplingResult.AllDataAndRecorded,
            ActivityStopped = _spans.Enqueue,
        };
        ActivitySource.AddActivityListener(listener);
        return listener;
    }

    private Task RunHostAsync()
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        var properties = new Dictionary<string, string> { ["bootstrap.servers"] = _cluster.BootstrapServers, ["auto.offset.reset"] = "earliest" };
        builder.Services.AddKafka(new KafkaProperties(properties))
            .AddConsumer<string, string, StoppingHandler>(new() { Topics = ["orders"], GroupId = "workers" });
        return builder.Build().RunAsync().WaitAsync(Limit);
    }

    private sealed class StoppingHandler(IHostApplicationLifetime lifetime) : IRecordHandler<string, string>
    {
        public Task HandleAsync(ConsumeResult<string, string> record, CancellationToken cancellation)
        {
            lifetime.StopApplication();
            return Task.CompletedTask;
        }
    }
}
