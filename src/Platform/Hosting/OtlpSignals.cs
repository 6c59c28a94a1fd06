using System.Globalization;

namespace Platform.Hosting;

/// <summary>The signals that the standard OTEL_* variables ask to export. This type uses no OpenTelemetry assembly.</summary>
internal sealed record OtlpSignals(bool Metrics, bool Traces)
{
    /// <summary>Returns null if nothing is to be exported.</summary>
    /// <exception cref="FormatException">A variable is invalid. The SDK would silently use its default instead.</exception>
    public static OtlpSignals? FromEnvironment()
    {
        if ("true".Equals(Variable("OTEL_SDK_DISABLED"), StringComparison.OrdinalIgnoreCase))
            return null;
        var signals = new OtlpSignals(IsExported("METRICS"), IsExported("TRACES"));
        return signals.Metrics || signals.Traces ? signals : null;
    }

    private static bool IsExported(string signal)
    {
        var exporters = Variable($"OTEL_{signal}_EXPORTER") ?? "otlp";
        if (!exporters.Split(',', StringSplitOptions.TrimEntries).Contains("otlp", StringComparer.OrdinalIgnoreCase))
            return false;
        if (Setting(signal, "ENDPOINT") is not { } endpoint)
            return false;
        // The message omits the value, which may contain a password.
        if (!Uri.TryCreate(endpoint.Value, UriKind.Absolute, out var url) || url.Scheme is not ("http" or "https"))
            throw new FormatException($"{endpoint.Name} is not an http or https URL. Set it to a URL such as http://localhost:4317");
        if (Setting(signal, "PROTOCOL") is { Value: not ("grpc" or "http/protobuf") } protocol)
            throw new FormatException($"{protocol.Name}: '{Printable.Line(protocol.Value)}' is not supported. Use grpc or http/protobuf");
        if (Setting(signal, "HEADERS") is { } headers && headers.Value.Split(',').Any(header => !header.Contains('=')))
            throw new FormatException($"{headers.Name} is not a list of name=value pairs. Separate the pairs with commas");
        RequireMilliseconds(Setting(signal, "TIMEOUT")?.Name ?? "OTEL_EXPORTER_OTLP_TIMEOUT");
        RequireMilliseconds(signal == "METRICS" ? "OTEL_METRIC_EXPORT_INTERVAL" : "OTEL_BSP_SCHEDULE_DELAY");
        return true;
    }

    private static void RequireMilliseconds(string name)
    {
        if (Variable(name) is { } value && !int.TryParse(value, NumberStyles.None, CultureInfo.InvariantCulture, out _))
            throw new FormatException($"{name}: '{Printable.Line(value)}' is not a number of milliseconds. Use a value such as 10000");
    }

    // The variable of one signal takes precedence over the common one.
    private static (string Name, string Value)? Setting(string signal, string suffix)
    {
        foreach (var name in new[] { $"OTEL_EXPORTER_OTLP_{signal}_{suffix}", $"OTEL_EXPORTER_OTLP_{suffix}" })
        {
            if (Variable(name) is { } value)
                return (name, value);
        }
        return null;
    }

    private static string? Variable(string name) => Environment.GetEnvironmentVariable(name)?.Trim() is { Length: > 0 } value ? value : null;
}
