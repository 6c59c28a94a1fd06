using System.Collections.Concurrent;

namespace Platform.Connect.Workers;

/// <summary>The level of a logger, under Log4j's name.</summary>
/// <param name="Level">The level.</param>
/// <param name="LastModifiedMs">When the REST API changed it, or null.</param>
internal sealed record LoggerLevel(string Level, long? LastModifiedMs);

/// <summary>Loggers whose levels can change while the worker runs (KIP-495). A level applies to a name and to all names below it.</summary>
/// <param name="target">Writes the messages. It must let every level through.</param>
/// <param name="rootLevel">The initial level.</param>
/// <param name="time">The clock.</param>
internal sealed class WorkerLoggers(ILoggerFactory target, LogLevel rootLevel, TimeProvider time) : ILoggerFactory
{
    private const string Root = "root";

    /// <summary>Indexed by <see cref="LogLevel"/>.</summary>
    private static readonly string[] LevelNames = ["TRACE", "DEBUG", "INFO", "WARN", "ERROR", "FATAL", "OFF"];

    private readonly ConcurrentDictionary<string, Logger> _loggers = new(StringComparer.Ordinal)
    {
        [Root] = new Logger(target.CreateLogger(Root), new LoggerLevel(LevelNames[(int)rootLevel], null)),
    };

    public IReadOnlyDictionary<string, LoggerLevel> Levels =>
        new SortedDictionary<string, LoggerLevel>(_loggers.ToDictionary(logger => logger.Key, logger => logger.Value.Level), StringComparer.Ordinal);

    public static bool IsLevel(string level) => LevelNames.Contains(level.ToUpperInvariant());

    /// <summary>Sets a level, and returns the names of the loggers that it applies to.</summary>
    public IReadOnlyList<string> SetLevel(string name, string level)
    {
        var wanted = level.ToUpperInvariant();
        // The name stays known, so that loggers which are created below it later inherit the level.
        CreateLogger(name);
        var affected = _loggers.Where(logger => IsBelow(logger.Key, name)).OrderBy(logger => logger.Key, StringComparer.Ordinal).ToList();
        foreach (var (_, logger) in affected.Where(logger => logger.Value.Level.Level != wanted))
            logger.Level = new LoggerLevel(wanted, time.GetUtcNow().ToUnixTimeMilliseconds());
        return [.. affected.Select(logger => logger.Key)];
    }

    public ILogger CreateLogger(string categoryName) => _loggers.GetOrAdd(categoryName, name =>
    {
        var parent = _loggers.Where(logger => IsBelow(name, logger.Key)).MaxBy(logger => logger.Key == Root ? 0 : logger.Key.Length);
        return new Logger(target.CreateLogger(name), parent.Value.Level);
    });

    public void AddProvider(ILoggerProvider provider) => target.AddProvider(provider);

    public void Dispose()
    {
        // The target belongs to the caller.
    }

    private static bool IsBelow(string name, string ancestor) =>
        ancestor == Root || name == ancestor || name.StartsWith($"{ancestor}.", StringComparison.Ordinal);

    private sealed class Logger(ILogger target, LoggerLevel level) : ILogger
    {
        public LoggerLevel Level { get; set; } = level;

        public IDisposable? BeginScope<TState>(TState state) where TState : notnull => target.BeginScope(state);

        public bool IsEnabled(LogLevel logLevel) => (int)logLevel >= Array.IndexOf(LevelNames, Level.Level) && target.IsEnabled(logLevel);

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter)
        {
            if (IsEnabled(logLevel))
                target.Log(logLevel, eventId, state, exception, formatter);
        }
    }
}
