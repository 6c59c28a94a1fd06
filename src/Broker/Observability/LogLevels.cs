using System.Collections.Concurrent;

namespace Platform.Broker.Observability;

/// <summary>Loggers whose levels can be changed while the node runs (KIP-412): each one's own, or that of all others.</summary>
/// <param name="inner">Where lines go; must let all of them through.</param>
/// <param name="level">Level of loggers that have none of their own.</param>
public sealed class LogLevels(ILoggerFactory inner, LogLevel level) : ILoggerFactory
{
    /// <summary>Kafka's name for all loggers without a level of their own.</summary>
    public const string Root = "root";

    private readonly ConcurrentDictionary<string, Logger> _loggers = new(StringComparer.Ordinal);

    /// <summary>The levels by their names in Kafka.</summary>
    public static IReadOnlyDictionary<string, LogLevel> ByName { get; } = new SortedDictionary<string, LogLevel>(StringComparer.Ordinal)
    {
        ["TRACE"] = LogLevel.Trace,
        ["DEBUG"] = LogLevel.Debug,
        ["INFO"] = LogLevel.Information,
        ["WARN"] = LogLevel.Warning,
        ["ERROR"] = LogLevel.Error,
        ["FATAL"] = LogLevel.Critical,
    };

    /// <summary>Level of loggers that have none of their own.</summary>
    public LogLevel Common { get; private set; } = level;

    /// <summary>Every logger with the level that counts for it.</summary>
    public IEnumerable<KeyValuePair<string, LogLevel>> All =>
        _loggers.Select(logger => KeyValuePair.Create(logger.Key, logger.Value.Level)).Append(new(Root, Common));

    /// <summary>Is there such a logger?</summary>
    public bool Contains(string name) => name == Root || _loggers.ContainsKey(name);

    /// <summary>Changes a level; null goes back to that of all.</summary>
    public void Set(string name, LogLevel? wanted)
    {
        if (name == Root)
            Common = wanted ?? Common;
        else if (_loggers.TryGetValue(name, out var logger))
            logger.Own = wanted;
    }

    /// <inheritdoc/>
    public ILogger CreateLogger(string categoryName) =>
        _loggers.GetOrAdd(categoryName, name => new Logger(this, inner.CreateLogger(name)));

    /// <inheritdoc/>
    public void AddProvider(ILoggerProvider provider) => inner.AddProvider(provider);

    /// <inheritdoc/>
    public void Dispose() => inner.Dispose();

    private sealed class Logger(LogLevels levels, ILogger target) : ILogger
    {
        // Any thread may read and write it; -1 for none.
        private volatile int _own = -1;

        public LogLevel? Own
        {
            set => _own = value is { } own ? (int)own : -1;
        }

        public LogLevel Level => _own is >= 0 and var own ? (LogLevel)own : levels.Common;

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => logLevel >= Level && target.IsEnabled(logLevel);

        public void Log<TState>(
            LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
                target.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
