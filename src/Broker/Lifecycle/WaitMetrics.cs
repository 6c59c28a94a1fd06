using Platform.Broker.Network.Sockets;
using Platform.Broker.Observability;
using Platform.Cluster.Diagnosis;

namespace Platform.Broker.Lifecycle;

/// <summary>The waits of a broker, and the threads that all nodes of a process share.</summary>
internal sealed class WaitMetrics : NodeMetrics
{
    public WaitMetrics(MetricsOwner owner, Func<IEnumerable<ResourceWait>> lastingWaits)
        : base(owner)
    {
        Gauges(Waits.Metric, "Duration of each lasting wait for a disk, request memory or threads. Absent without one.",
            ["resource", "name"], lastingWaits, static wait => [wait.Resource, wait.Name], static wait => wait.Seconds);
        Gauge("platform_request_threads", "Threads that serve broker listeners. More start while all are blocked. Linux only.",
            static () => PortableIo.UsesLinuxCalls ? SocketPoller.Shared.Threads : 0);
        Gauge("platform_request_busy_threads", "Threads of broker listeners that are serving a connection. Linux only.",
            static () => PortableIo.UsesLinuxCalls ? SocketPoller.Shared.BusyThreads : 0);
        Gauge("platform_thread_pool_queue_length", "Work items that wait for .NET's thread pool.", static () => ThreadPoolGuard.QueueLength);
        Counter("platform_lock_contentions_total", "Times that a thread had to wait for a lock.", static () => Monitor.LockContentionCount);
        Counter("platform_allocated_bytes_total", "Bytes allocated on the managed heap.", static () => GC.GetTotalAllocatedBytes());
    }
}
