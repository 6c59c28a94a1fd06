using Platform.Broker.Observability;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Replication;

/// <summary>How the log directories are, under the names that the JMX exporter gives Kafka's own metrics.</summary>
internal sealed class LogDirectoryMetrics : NodeMetrics
{
    public LogDirectoryMetrics(MetricsOwner owner, LogManager logs)
        : base(owner)
    {
        Gauge("kafka_log_logmanager_offlinelogdirectorycount",
            "Log directories that failed and are offline until the next start.",
            () => logs.Directories.Count(static directory => directory.Failure is not null));
        Each("kafka_log_logmanager_logdirectoryoffline", "1 when the log directory is offline.",
            static directory => directory.Failure is not null);
        Each("platform_log_directory_full", "1 while the log directory is full, and rejects the records of producers.",
            static directory => directory.IsFull);

        void Each(string name, string help, Func<LogDirectory, bool> read) => Gauges(name, help,
            ["logdirectory"], () => logs.Directories, static directory => [directory.Path], directory => read(directory) ? 1 : 0);
    }
}
