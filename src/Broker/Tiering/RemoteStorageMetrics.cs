using Platform.Broker.Observability;

namespace Platform.Broker.Tiering;

/// <summary>What an operator watches about remote storage itself: what it costs, whether it fails, and what the caches
/// are good for. Labelled by broker only.</summary>
internal sealed class RemoteStorageMetrics : NodeMetrics
{
    public RemoteStorageMetrics(
        MetricsOwner owner, RemoteStorageCounters counters, Func<long> memoryBytes, Func<long> diskBytes)
        : base(owner)
    {
        Counter("platform_remote_storage_requests_total", "Requests to object storage, including retries.",
            () => Interlocked.Read(ref counters.Requests));
        Counter("platform_remote_storage_retries_total", "Retried requests to object storage.",
            () => Interlocked.Read(ref counters.Retries));
        Counter("platform_remote_storage_errors_total", "Requests to object storage that failed after all retries.",
            () => Interlocked.Read(ref counters.Errors));
        Counter("platform_remote_storage_read_bytes_total", "Bytes read from object storage.",
            () => Interlocked.Read(ref counters.BytesRead));
        Counter("platform_remote_storage_written_bytes_total", "Bytes uploaded to object storage.",
            () => Interlocked.Read(ref counters.BytesWritten));
        Counter("platform_remote_storage_cache_hits_total", "Reads of remote segments that were served from a cache.",
            () => Interlocked.Read(ref counters.CacheHits));
        Counter("platform_remote_storage_cache_misses_total", "Reads of remote segments that went to remote storage.",
            () => Interlocked.Read(ref counters.CacheMisses));
        Counter("platform_remote_storage_cache_failures_total", "Disk errors and corrupt files in the remote storage caches.",
            () => Interlocked.Read(ref counters.CacheFailures));
        Gauge("platform_remote_storage_cache_memory_bytes", "Bytes of remote segments in memory.", memoryBytes);
        Gauge("platform_remote_storage_cache_disk_bytes", "Bytes of remote segments in caches on disk.", diskBytes);
    }
}
