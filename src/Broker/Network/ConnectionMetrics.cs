using Platform.Broker.Observability;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Network;

/// <summary>How near a broker is to what the machine allows.</summary>
internal sealed class ConnectionMetrics : NodeMetrics
{
    public ConnectionMetrics(MetricsOwner owner, IRequestServer server, OpenFiles logFiles)
        : base(owner)
    {
        Counters("platform_connections_refused_total", "Rejected connections, by reason.", ["reason"],
            () => server.Refused.Counts, static one => [one.Reason], static one => one.Count);
        var pools = server.Memory.Pools;
        Gauges("platform_request_memory_bytes", "Request memory in use.",
            ["pool"], () => pools, static pool => [pool.Name], static pool => pool.UsedBytes);
        Gauges("platform_request_memory_limit_bytes", "The pool's share of queued.max.request.bytes.",
            ["pool"], () => pools, static pool => [pool.Name], static pool => pool.CapacityBytes);
        Gauges("platform_request_memory_waiting_connections", "Connections that wait for request memory.",
            ["pool"], () => pools, static pool => [pool.Name], static pool => pool.Waiting);
        Gauge("platform_open_files_limit", "Files and connections that the process may have open (ulimit -n).", static () => DescriptorLimit.Total);
        Gauge("platform_log_open_files", "Open log files. Unused files are closed.", () => logFiles.Count);
    }
}
