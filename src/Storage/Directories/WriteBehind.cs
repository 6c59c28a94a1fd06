using System.Collections.Concurrent;
using Platform.Storage.Segments;

namespace Platform.Storage.Directories;

/// <summary>Has the disk of a log directory write out what logs got, steadily, and from a thread that no request waits for. Left to
/// itself, the kernel writes hundreds of megabytes at once, and appends to the same files stand still meanwhile (ADR 26).</summary>
/// <param name="chunkBytes"><c>platform.log.writeback.bytes</c>: bytes of a segment that are written out at once.</param>
public sealed class WriteBehind(int chunkBytes)
{
    /// <summary>What is deleted again within this time costs the disk nothing.</summary>
    internal const int DelayMs = 1_000;

    private const int TurnMs = 100;
    private const int MaxWaiting = 1_024;
    private readonly ConcurrentQueue<SegmentChunk> _appended = new();
    private readonly Queue<(SegmentChunk Chunk, long DueMs)> _due = new();

    /// <summary>Something waits for <see cref="WriteOut"/>, which had said that nothing did. Called under the lock of a log: note it and
    /// return.</summary>
    public event Action? Waiting;

    /// <summary>To be called after each append, under the lock of the log. When the disk falls far behind, chunks are left to the
    /// kernel.</summary>
    internal void OnAppended(LogSegment segment)
    {
        if (segment.TakeWritten(chunkBytes) is not { } chunk || _appended.Count >= MaxWaiting)
            return;
        var isFirst = _appended.IsEmpty;
        _appended.Enqueue(chunk);
        if (isFirst)
            Waiting?.Invoke();
    }

    /// <summary>Begins to write out what is due; stands still while the disk is busy. By one thread at a time.</summary>
    /// <param name="nowMs">Time by a clock that is never set back, in ms.</param>
    /// <returns>How long to wait until the next call, in ms; -1 until something waits.</returns>
    public int WriteOut(long nowMs)
    {
        while (_appended.TryDequeue(out var chunk))
            _due.Enqueue((chunk, nowMs + DelayMs));
        while (_due.TryPeek(out var next) && next.DueMs <= nowMs)
            Start(_due.Dequeue().Chunk);
        return _due.Count > 0 ? TurnMs : Timeout.Infinite;
    }

    private static void Start(in SegmentChunk chunk)
    {
        if (!chunk.File.TryAcquire())
            return;     // the segment was deleted, or the log closed and flushed
        using var file = chunk.File;
        try
        {
            file.StartWriteback(chunk.Position, chunk.Bytes);
        }
        catch (SegmentDeletedException)
        {
            return;
        }
    }
}
