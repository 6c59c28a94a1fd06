using Platform.Cluster.FetchSessions;

namespace Platform.Broker.Replication;

/// <summary>
/// Counts the bytes that are available to a fetch that waits for fetch.min.bytes. It reads a partition once to find the
/// position of the fetch offset, and then compares positions in memory. Any thread may call it.
/// </summary>
internal sealed class AccumulatedBytes
{
    private readonly Lock _lock = new();
    private readonly ReplicaManager _replicas;
    private readonly FetchParams _request;

    // The latest read of each partition. Its records are released, and only their position is used.
    private readonly FetchedPartition[] _reads;
    private readonly int[] _bytes;
    private long _totalBytes;

    public AccumulatedBytes(ReplicaManager replicas, List<FetchedPartition> found, FetchParams request)
    {
        _replicas = replicas;
        _request = request;
        _reads = [.. found];
        _bytes = [.. found.Select(static read => read.Data.Records.SizeInBytes)];
        _totalBytes = _bytes.Sum();
    }

    /// <summary>Counts the partition that has changed, and returns true if the fetch should complete.</summary>
    public bool IsEnoughAfterChangeOf(int index)
    {
        FetchedPartition read;
        lock (_lock)
            read = _reads[index];
        if (_replicas.Find(read.Target)?.AvailableBytes(read, _request) is not { } bytes)
        {
            read = _replicas.Read(read.Target, _request);
            read.Data.Records.Slice?.Dispose();
            if (DelayedFetch.IsNews(read))
                return true;
            bytes = read.Data.Records.SizeInBytes;
        }
        lock (_lock)
        {
            // Another thread may have counted a later append first.
            if (bytes > _bytes[index])
            {
                _totalBytes += bytes - _bytes[index];
                _bytes[index] = bytes;
                _reads[index] = read;
            }
            return _totalBytes >= _request.MinBytes;
        }
    }
}
