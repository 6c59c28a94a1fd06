using Microsoft.Extensions.Logging;

namespace Platform.Testing.Host;

// Forwards to the user's factory, and discards its exceptions. The servers log on background threads, where an exception would end the test
// process. xunit's ITestOutputHelper, for example, throws once its test has ended.
internal sealed class SafeLoggerFactory(ILoggerFactory target) : ILoggerFactory, ILoggerProvider
{
    public ILogger CreateLogger(string categoryName) => new SafeLogger(Try(() => target.CreateLogger(categoryName)));

    public void AddProvider(ILoggerProvider provider) => target.AddProvider(provider);

    public void Dispose()
    {
        // The factory belongs to the user.
    }

    private static T? Try<T>(Func<T> call)
    {
        try
        {
            return call();
        }
        catch (Exception)
        {
            return default;
        }
    }

    private static void Try(Action call) => Try(() =>
    {
        call();
        return true;
    });

    private sealed class SafeLogger(ILogger? target) : ILogger
    {
        public bool IsEnabled(LogLevel logLevel) => Try(() => target?.IsEnabled(logLevel) ?? false);

        public IDisposable? BeginScope<TState>(TState state)
            where TState : notnull => new SafeScope(Try(() => target?.BeginScope(state)));

        public void Log<TState>(LogLevel logLevel, EventId eventId, TState state, Exception? exception, Func<TState, Exception?, string> formatter) =>
            Try(() => target?.Log(logLevel, eventId, state, exception, formatter));
    }

    private sealed class SafeScope(IDisposable? target) : IDisposable
    {
        public void Dispose() => Try(() => target?.Dispose());
    }
}
