using System.Diagnostics.Tracing;
using System.Globalization;

namespace Platform.Hosting;

/// <summary>Warns when an OTLP export fails. The exporter reports that only to its event source.</summary>
internal sealed class OtlpFailureLog : EventListener
{
    private const string ExporterSource = "OpenTelemetry-Exporter-OpenTelemetryProtocol";
    private const long WarningIntervalMs = 60_000;

    private long _nextWarningAtMs;

    protected override void OnEventSourceCreated(EventSource eventSource)
    {
        if (eventSource.Name == ExporterSource)
            EnableEvents(eventSource, EventLevel.Warning);
    }

    protected override void OnEventWritten(EventWrittenEventArgs eventData)
    {
        var now = Environment.TickCount64;
        if (eventData.Message is not { } template || now < Volatile.Read(ref _nextWarningAtMs))
            return;
        Volatile.Write(ref _nextWarningAtMs, now + WarningIntervalMs);
        // The lines after the first are a stack trace.
        var reason = string.Format(CultureInfo.InvariantCulture, template, [.. eventData.Payload ?? []]).Split('\n')[0].TrimEnd();
        ConsoleLogging.Warn($"OTLP export failed; check the OTEL_EXPORTER_OTLP_* endpoint, protocol and headers. {Printable.Line(reason)}");
    }
}
