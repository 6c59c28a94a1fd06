using System.Text;
using Platform.Storage.Checkpoints;
using Platform.Storage.FileSystem;
using Platform.Storage.Producers;
using Platform.Storage.Segments;
using Platform.Storage.Tiering;

namespace Platform.Storage.Logs;

/// <summary>Prepares closed segments of a log for their copy in remote storage.</summary>
internal sealed class TierableSegments(LocalLog log, LogLocks locks)
{
    /// <summary>A closed segment with all that is copied of it; null when it is no longer there, or not closed.</summary>
    internal TierableSegment? Open(long baseOffset)
    {
        lock (locks.Structure)
        {
            var segments = log.Segments.All;
            var index = Array.FindIndex(segments, segment => segment.BaseOffset == baseOffset);
            if (index < 0 || index == segments.Length - 1 || log.IsGone)
                return null;
            var next = segments[index + 1].BaseOffset;
            TierableSegment? opened = null;
            log.Retriable("preparing a segment for remote storage", () => opened = Describe(segments[index], next));
            return opened;
        }
    }

    private TierableSegment Describe(LogSegment segment, long next)
    {
        // A recovery without free space leaves the entries in memory, and the copy reads the file.
        segment.AbortedTransactions.WriteOut();
        var hasAborted = segment.AbortedTransactions.Count > 0;
        return new TierableSegment
        {
            StartOffset = segment.BaseOffset,
            EndOffset = next - 1,
            MaxTimestampMs = segment.LargestTimestamp,
            SizeInBytes = segment.Size,
            LeaderEpochs = EpochsOf(segment.BaseOffset, next),
            Data = new LogSegmentData
            {
                LogSegment = PathOf(segment.BaseOffset, LogFileNames.Log),
                OffsetIndex = IndexFile(segment.BaseOffset, LogFileNames.OffsetIndex),
                TimeIndex = IndexFile(segment.BaseOffset, LogFileNames.TimeIndex),
                TransactionIndex = hasAborted ? PathOf(segment.BaseOffset, LogFileNames.TransactionIndex) : null,
                ProducerSnapshotIndex = SnapshotAt(next),
                LeaderEpochIndex = Encoding.UTF8.GetBytes(
                    LeaderEpochCache.Format([.. log.LeaderEpochs.Entries.Where(entry => entry.StartOffset < next)])),
            },
        };
    }

    private string PathOf(long baseOffset, string kind) => LogFileNames.For(log.Path, baseOffset, kind);

    // A small segment may have no index entry, and then no file.
    private string IndexFile(long baseOffset, string kind)
    {
        var path = PathOf(baseOffset, kind);
        if (!log.Files.FileExists(path))
            log.Files.OpenFile(path, FileOpening.ExistingOrNew).Dispose();
        return path;
    }

    // Each segment begins with a snapshot of what came before. One that a crash took is made again.
    private string SnapshotAt(long offset)
    {
        var path = PathOf(offset, LogFileNames.Snapshot);
        if (ProducerStateManager.IsReadable(log.Files, path))
            return path;
        var producers = new ProducerStateManager(log.Files, log.Path, log.Partition);
        var segments = Array.FindAll(log.Segments.All, segment => segment.BaseOffset < offset);
        ProducerReplay.RunUpTo(producers, segments, offset);
        producers.WriteSnapshot(offset);
        return path;
    }

    private List<(int Epoch, long StartOffset)> EpochsOf(long start, long end)
    {
        var epochs = new List<(int Epoch, long StartOffset)>();
        foreach (var entry in log.LeaderEpochs.Entries)
        {
            if (entry.StartOffset >= end)
                break;
            if (entry.StartOffset <= start)
                epochs.Clear();
            epochs.Add((entry.Epoch, Math.Max(entry.StartOffset, start)));
        }
        return epochs;
    }
}
