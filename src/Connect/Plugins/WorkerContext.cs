using Platform.Connect.Configuration;

namespace Platform.Connect.Plugins;

/// <summary>What all parts of a worker share.</summary>
/// <param name="Config">The worker's configs.</param>
/// <param name="Plugins">The installed plugins.</param>
/// <param name="Client">The options of the worker's own Kafka clients, with its clock and its network.</param>
/// <param name="Loggers">The loggers.</param>
internal sealed record WorkerContext(WorkerConfig Config, PluginCatalog Plugins, ClientOptions Client, ILoggerFactory Loggers)
{
    public const string LoggerName = "Platform.Connect";

    public TimeProvider Time => Client.TimeProvider;

    public ILogger Logger { get; } = Loggers.CreateLogger(LoggerName);
}
