using Platform.Storage.FileSystem;
using Platform.Storage.Segments;

namespace Platform.Storage.Directories;

/// <summary>
/// Keeps the latest appends of a log directory's leaders in memory, so that followers and consumers without lag need no system
/// call and no disk (ADR 35). Segments are spread over several rings, each with its own lock.
/// </summary>
internal sealed class AppendCache(int ringCount, int ringBytes, DiskActivity? activity)
{
    /// <summary>On a fast disk, sendfile is cheaper than a second copy of a larger append.</summary>
    internal const int MaxBytesOnFastDisk = 16 * 1024;

    private readonly AppendRing[] _rings = [.. Enumerable.Range(0, ringCount).Select(_ => new AppendRing(ringBytes))];
    private uint _segments;

    /// <summary>Caches the records that were just appended to a segment. The caller holds the log's lock.</summary>
    internal void OnAppended(LogSegment segment, ReadOnlySpan<byte> records)
    {
        if (records.Length > MaxBytesOnFastDisk && activity is not { IsSlow: true })
            return;
        var cached = segment.File.Cached ??= new CachedAppends(_rings[Interlocked.Increment(ref _segments) % _rings.Length]);
        cached.Add(segment.Size - records.Length, records);
    }
}
