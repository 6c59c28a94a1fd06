using System.Diagnostics.Metrics;
using OpenTelemetry;
using OpenTelemetry.Metrics;
using OpenTelemetry.Resources;
using OpenTelemetry.Trace;
using Platform.Client.Diagnostics;

namespace Platform.Hosting;

/// <summary>Exports the metrics and traces of this process over OTLP. The SDK reads the standard OTEL_* variables itself.</summary>
internal sealed class OtlpExport : IDisposable
{
    /// <summary>The SDK merges further series of a metric into one with the attribute <c>otel.metric.overflow</c>.</summary>
    private const int MaxSeriesPerMetric = 2_000;

    /// <summary>The only per-partition metric that is exported, because consumer lag has no metric per topic.</summary>
    private const string ConsumerLag = "kafka_consumergroup_lag";

    private const string ApiApplication = "Platform.Api";

    private readonly OtlpFailureLog _failures = new();
    private readonly OpenTelemetrySdk _sdk;

    private OtlpExport(OtlpSignals signals, string serviceName) => _sdk = OpenTelemetrySdk.Create(builder =>
    {
        var version = typeof(OtlpExport).Assembly.GetName().Version!.ToString(3);
        // The detector comes last, so that OTEL_SERVICE_NAME and OTEL_RESOURCE_ATTRIBUTES take precedence.
        builder.ConfigureResource(resource => resource.AddService(serviceName, serviceVersion: version).AddEnvironmentVariableDetector());
        builder.UseOtlpExporter();
        if (signals.Metrics)
            builder.WithMetrics(metrics => metrics.AddMeter("Platform.*", "System.Runtime").AddView(StreamOf));
        // The client's ActivitySource stays off: it would add headers to the records of connectors, queries and internal topics.
        if (signals.Traces)
            builder.WithTracing(traces => traces.AddAspNetCoreInstrumentation(http => http.Filter = IsTraced));
    });

    /// <summary>Starts the export. Disposing the result sends the remaining data.</summary>
    public static IDisposable Start(OtlpSignals signals, string serviceName) => new OtlpExport(signals, serviceName);

    /// <inheritdoc/>
    public void Dispose()
    {
        _sdk.Dispose();
        _failures.Dispose();
    }

    // A dropped instrument is never read, so a node does no work for each partition. The client's metrics would measure every record.
    private static MetricStreamConfiguration StreamOf(Instrument instrument)
    {
        var isPerPartition = instrument.Tags?.Any(label => label.Key == "partition") == true;
        if ((isPerPartition && instrument.Name != ConsumerLag) || instrument.Meter.Name == KafkaTelemetry.Name)
            return MetricStreamConfiguration.Drop;
        return new MetricStreamConfiguration { CardinalityLimit = MaxSeriesPerMetric };
    }

    private static bool IsTraced(HttpContext context) =>
        context.RequestServices.GetRequiredService<IHostEnvironment>().ApplicationName == ApiApplication
        && !context.Request.Path.StartsWithSegments("/health") && !context.Request.Path.StartsWithSegments("/metrics");
}
