namespace Platform.Storage;

/// <summary>Scales memory budgets to the heap that the process may use. In a container, .NET allows the heap three quarters
/// of the memory limit.</summary>
/// <param name="HeapBytes">The size of the largest possible heap.</param>
public readonly record struct MemoryLimit(long HeapBytes)
{
    /// <summary>The limit of this process.</summary>
    public static MemoryLimit OfProcess { get; } = new(GC.GetGCMemoryInfo().TotalAvailableMemoryBytes);

    /// <summary>Bytes of all requests in memory. Pooled buffers are rounded up to powers of two, so they can take twice as much.</summary>
    public long QueuedRequests => HeapBytes / 8;

    /// <summary>The default for those bytes. A large machine needs most of its memory for the page cache.</summary>
    public long DefaultQueuedRequests => Math.Clamp(512L * 1024 * 1024, HeapBytes / 32, QueuedRequests);

    /// <summary>Bytes of the largest request whose buffer is reused. The array pool keeps one of each size per thread.</summary>
    public long PooledBuffer => HeapBytes / 64;

    /// <summary>Bytes of records in one fetch response, which are copied into memory while file descriptors are scarce.</summary>
    public long FetchResponse => HeapBytes / 8;

    /// <summary>Bytes of one decompressed batch. Its buffer doubles as it grows, so it can take four times as much.</summary>
    public long DecompressedBatch => HeapBytes / 8;

    /// <summary>Bytes of the offset maps of all log cleaner threads.</summary>
    public long CleanerMaps => HeapBytes / 6;

    /// <summary>Bytes of each in-memory cache of remote storage.</summary>
    public long RemoteStorageCache => HeapBytes / 16;
}
