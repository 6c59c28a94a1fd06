using Microsoft.Extensions.Logging;
using Microsoft.Extensions.Logging.Console;
using Microsoft.Extensions.Options;
using Platform.Broker.Observability;

namespace Platform.Hosting;

/// <summary>Log lines for people on standard error, so that standard output stays for results.</summary>
internal static class ConsoleLogging
{
    /// <summary>One line an entry, with time and category; the level can be changed while the process runs.</summary>
    public static LogLevels Create(LogLevel minimum)
    {
        // Put together by hand: LoggerFactory.Create builds a service container for it, and every start would wait for that.
        var factory = new LoggerFactory([], new LoggerFilterOptions { MinLevel = LogLevel.Trace });
        factory.AddProvider(new ConsoleLoggerProvider(new FixedOptions(), [new LogLineFormatter()]));
        return new LogLevels(factory, minimum);
    }

    private sealed class FixedOptions : IOptionsMonitor<ConsoleLoggerOptions>
    {
        public ConsoleLoggerOptions CurrentValue { get; } =
            new() { FormatterName = LogLineFormatter.FormatterName, LogToStandardErrorThreshold = LogLevel.Trace };

        public ConsoleLoggerOptions Get(string? name) => CurrentValue;

        public IDisposable? OnChange(Action<ConsoleLoggerOptions, string?> listener) => null;
    }
}
