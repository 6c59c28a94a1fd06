using System.Collections.Concurrent;
using Microsoft.Extensions.Logging;

namespace Platform.Testing;

/// <summary>Collects log messages.</summary>
public sealed class LogLines : ILoggerFactory, ILoggerProvider, ILogger
{
    public ConcurrentQueue<string> Lines { get; } = new();

    public LogLevel MinLevel { get; init; } = LogLevel.Trace;

    /// <summary>Starts each line with its level, as in "Warning: text".</summary>
    public bool ShowsLevels { get; init; }

    public Task UntilAsync(string text) =>
        Eventually.TrueAsync(() => Lines.Any(line => line.Contains(text)), $"a log line with '{text}'");

    public ILogger CreateLogger(string categoryName) => this;

    public void AddProvider(ILoggerProvider provider) => throw new NotSupportedException();

    public IDisposable? BeginScope<TState>(TState state)
        where TState : notnull => null;

    public bool IsEnabled(LogLevel logLevel) => logLevel >= MinLevel;

    public void Log<TState>(
        LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
    {
        if (IsEnabled(logLevel))
            Lines.Enqueue((ShowsLevels ? $"{logLevel}: " : "") + formatter(state, exception));
    }

    public void Dispose()
    {
    }
}
