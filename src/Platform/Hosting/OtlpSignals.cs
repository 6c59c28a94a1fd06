using System.Globalization;

namespace Platform.Hosting;

/// <summary>The signals that the standard OTEL_* variables ask to export. This type uses no OpenTelemetry assembly.</summary>
internal sealed record OtlpSignals(bool Metrics, bool Traces)
{
    private const string HttpProtobuf = "http/protobuf";

    private static readonly string[] Prefixes =
        ["OTEL_EXPORTER_OTLP_", "OTEL_EXPORTER_OTLP_METRICS_", "OTEL_EXPORTER_OTLP_TRACES_"];

    /// <summary>
    /// Returns null if nothing is to be exported. As the OpenTelemetry specification requires, an invalid variable
    /// causes a warning and is ignored. It is removed from the environment, because the SDK reads it from there.
    /// </summary>
    public static OtlpSignals? FromEnvironment()
    {
        if ("true".Equals(Variable("OTEL_SDK_DISABLED"), StringComparison.OrdinalIgnoreCase))
            return null;
        foreach (var prefix in Prefixes)
            CheckEndpoint($"{prefix}ENDPOINT");
        var signals = new OtlpSignals(IsExported("METRICS"), IsExported("TRACES"));
        if (!signals.Metrics && !signals.Traces)
            return null;
        foreach (var prefix in Prefixes)
        {
            CheckProtocol($"{prefix}PROTOCOL");
            CheckHeaders($"{prefix}HEADERS");
            CheckMilliseconds($"{prefix}TIMEOUT");
        }
        CheckMilliseconds("OTEL_METRIC_EXPORT_INTERVAL");
        CheckMilliseconds("OTEL_BSP_SCHEDULE_DELAY");
        return signals;
    }

    private static bool IsExported(string signal)
    {
        var exporters = (Variable($"OTEL_{signal}_EXPORTER") ?? "otlp").Split(',', StringSplitOptions.TrimEntries);
        var endpoint = Variable($"OTEL_EXPORTER_OTLP_{signal}_ENDPOINT") ?? Variable("OTEL_EXPORTER_OTLP_ENDPOINT");
        return endpoint is not null && exporters.Contains("otlp", StringComparer.OrdinalIgnoreCase);
    }

    // The warning omits the value, which may contain a password.
    private static void CheckEndpoint(string name)
    {
        if (Variable(name) is not { } value)
            return;
        if (!Uri.TryCreate(value, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            Ignore(name, "it is not an http or https URL. Set it to a URL such as http://localhost:4317");
    }

    private static void CheckProtocol(string name)
    {
        var protocol = Variable(name)?.ToLowerInvariant();
        // A collector accepts both encodings on its HTTP port, and the default, grpc, would fail there.
        if (protocol == "http/json")
        {
            ConsoleLogging.Warn($"{name}: http/json is not supported, so {HttpProtobuf} is used");
            protocol = HttpProtobuf;
        }
        if (protocol is null or "grpc" or HttpProtobuf)
            Environment.SetEnvironmentVariable(name, protocol);
        else
            Ignore(name, $"'{Printable.Line(protocol)}' is not supported. Use grpc or {HttpProtobuf}");
    }

    private static void CheckHeaders(string name)
    {
        if (Variable(name) is { } headers && headers.Split(',').Any(header => !header.Contains('=')))
            Ignore(name, "it is not a list of name=value pairs. Separate the pairs with commas");
    }

    private static void CheckMilliseconds(string name)
    {
        if (Variable(name) is { } value && !int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            Ignore(name, $"'{Printable.Line(value)}' is not a number of milliseconds. Use a value such as 10000");
    }

    private static void Ignore(string name, string reason)
    {
        ConsoleLogging.Warn($"{name} is ignored, because {reason}");
        Environment.SetEnvironmentVariable(name, null);
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name)?.Trim() is { Length: > 0 } value ? value : null;
}
