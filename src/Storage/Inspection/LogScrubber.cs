using System.Collections.Concurrent;
using Platform.Storage.Batches;
using Platform.Storage.Logs;
using Platform.Storage.Segments;

namespace Platform.Storage.Inspection;

/// <summary>A batch that a disk no longer gives back as it was written.</summary>
/// <param name="Partition">The partition.</param>
/// <param name="Offset">Base offset of the batch, as far as its bytes can be trusted.</param>
/// <param name="File">The file.</param>
/// <param name="Position">Where in the file, in bytes.</param>
/// <param name="Problem">What is wrong.</param>
public sealed record CorruptBatch(TopicPartition Partition, long Offset, string File, int Position, string Problem);

/// <summary>
/// Reads closed segments and compares every batch with its checksum, so that a disk that rots is noticed while other
/// replicas still have the records, and not when a consumer reads them. Changes no log. It has no threads: the host
/// calls <see cref="ScrubAll"/>. One call at a time; the rest is thread-safe.
/// </summary>
public sealed class LogScrubber
{
    /// <summary>Findings that are kept for one segment.</summary>
    public const int FindingsPerSegmentMax = 100;

    private readonly Func<IReadOnlyList<UnifiedLog>> _logs;
    private readonly ConcurrentDictionary<(UnifiedLog Log, long Segment), IReadOnlyList<CorruptBatch>> _findings = new();
    private readonly ScrubCheckpoint _checkpoint;
    private long _bytesRead;

    /// <param name="logs">Gives the logs of the node, by topic and partition.</param>
    /// <param name="checkpoint">The position of an unfinished scrub.</param>
    internal LogScrubber(Func<IReadOnlyList<UnifiedLog>> logs, ScrubCheckpoint checkpoint)
    {
        _logs = logs;
        _checkpoint = checkpoint;
    }

    /// <summary>The size of all logs.</summary>
    public long TotalBytes => _logs().Sum(static log => log.SizeInBytes);

    /// <summary>A corrupt batch was found that was not known. Called on the thread that scrubs.</summary>
    public event Action<CorruptBatch>? Found;

    /// <summary>Bytes read since the start.</summary>
    public long BytesRead => Interlocked.Read(ref _bytesRead);

    /// <summary>What was found and is still there.</summary>
    public IReadOnlyList<CorruptBatch> Corrupt
    {
        get
        {
            foreach (var gone in _findings.Keys.Where(static found => !IsThere(found.Log, found.Segment)))
                _findings.TryRemove(gone, out _);
            return [.. _findings.Values.SelectMany(static found => found)];
        }
    }

    /// <summary>Reads every closed segment that was flushed. An interrupted scrub resumes.</summary>
    /// <param name="pace">Is told of all bytes read. It may block to hold a rate, and throws
    /// <see cref="OperationCanceledException"/> to end the round.</param>
    /// <returns>Segments read.</returns>
    public int ScrubAll(Action<int> pace)
    {
        var count = 0;
        var last = _checkpoint.Read();
        foreach (var log in _logs())
        {
            if (log.LogDirectory.Failure is not null)
                continue;
            foreach (var segment in log.Segments.SkipLast(1))
            {
                if (last?.CompareTo((log.TopicPartition, segment.BaseOffset)) >= 0)
                    continue;
                if (segment.BaseOffset + 1 < log.RecoveryPoint && segment.File.TryAcquire())
                {
                    Scrub(log, segment, pace);
                    _checkpoint.Write(log.TopicPartition, segment.BaseOffset);
                    count++;
                }
            }
        }
        _checkpoint.Delete();
        return count;
    }

    // Owns a share of the segment's file.
    private void Scrub(UnifiedLog log, LogSegment segment, Action<int> pace)
    {
        try
        {
            var found = Read(log, segment, pace);
            var key = (log, segment.BaseOffset);
            var known = _findings.GetValueOrDefault(key) ?? [];
            if (found.Count == 0)
                _findings.TryRemove(key, out _);
            else
                _findings[key] = found;
            foreach (var corrupt in found.Except(known))
                Found?.Invoke(corrupt);
        }
        finally
        {
            segment.File.Release();
        }
    }

    private List<CorruptBatch> Read(UnifiedLog log, LogSegment segment, Action<int> pace)
    {
        var found = new List<CorruptBatch>();
        var size = segment.Size;
        using var scanner = new BatchScanner(segment.File, 0, size);
        try
        {
            while (scanner.MoveNext() && found.Count < FindingsPerSegmentMax)
            {
                Interlocked.Add(ref _bytesRead, scanner.Header.SizeInBytes);
                pace(scanner.Header.SizeInBytes);
                if (!scanner.IsCrcValid)
                    Add(scanner.Position, scanner.Header.BaseOffset, "it does not match its checksum");
            }
            // A truncation makes a file shorter than it was.
            if (scanner.NextPosition < size && segment.Size == size)
                Add(scanner.NextPosition, segment.BaseOffset, "no complete batch starts here");
        }
        catch (IOException error) when (error is OutOfDescriptorsException or SegmentDeletedException || log.IsGone)
        {
            return [.. _findings.GetValueOrDefault((log, segment.BaseOffset)) ?? []];
        }
        catch (IOException error)
        {
            Add(scanner.NextPosition, segment.BaseOffset, $"it cannot be read: {error.Message}");
        }
        return IsThere(log, segment.BaseOffset) ? found : [];

        void Add(int position, long offset, string problem) => found.Add(
            new CorruptBatch(log.TopicPartition, offset, segment.File.Name, position, problem));
    }

    private static bool IsThere(UnifiedLog log, long segment) =>
        !log.IsGone && Array.Exists(log.Segments, there => there.BaseOffset == segment);
}
