using Platform.Cluster.Raft;
using Platform.Protocol.Records;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Quorum;

/// <summary>The metadata as this node's disk has it when it starts: the newest snapshot and all that follows, committed or not.</summary>
internal static class MetadataOnDisk
{
    /// <summary>Replays everything, which takes as long as the <see cref="MetadataLoader"/> needs for it.</summary>
    public static MetadataImage Read(MetadataLog log)
    {
        var replay = Begin(log.Snapshots);
        while (replay.NextOffset < log.EndOffset
            && log.TryRead(replay.NextOffset, RaftSettings.MaxBatchBytes) is { } batches
            && replay.Replay(batches, log.EndOffset))
        {
        }
        return replay.TakeImage().Image;
    }

    /// <summary>The same of a node that does not run, from the files alone: no log is opened or repaired.</summary>
    /// <param name="files">The disk.</param>
    /// <param name="directory">The directory of the metadata log's partition.</param>
    public static MetadataImage Read(IFileSystem files, string directory) => Replay(files, directory).Replay.TakeImage().Image;

    /// <summary>Replays the files of a stopped node up to the first batch that is corrupt or missing.</summary>
    /// <returns>The replay, and the segment at which it stopped early, if any.</returns>
    public static (MetadataReplay Replay, string? UnreadableSegment) Replay(IFileSystem files, string directory)
    {
        var replay = Begin(new SnapshotStore(files, directory));
        var segments = files.List(directory).Select(static entry => entry.Name).Where(static name => name.EndsWith(".log", StringComparison.Ordinal));
        string? unreadable = null;
        foreach (var segment in segments.Select(name => Path.Combine(directory, name)))
        {
            // A later segment can still continue the replay if the snapshot covers the unreadable part.
            if (!TryReplay(replay, files, segment))
                unreadable ??= segment;
        }
        return (replay, unreadable);
    }

    // False for a segment that ends in what a crash has torn, or that does not continue the replay.
    private static bool TryReplay(MetadataReplay replay, IFileSystem files, string segment)
    {
        using var file = files.OpenFile(segment, FileOpening.ReadOnly);
        var buffer = new byte[2 * RaftSettings.MaxBatchBytes];
        try
        {
            for (var position = 0L; position < file.Length;)
            {
                var start = position;
                foreach (var batch in RecordBatches.In(buffer.AsMemory(0, file.Read(buffer, position))))
                {
                    if (!batch.IsCrcValid || batch.Header.BaseOffset > replay.NextOffset)
                        return false;
                    replay.Replay(batch.Bytes, long.MaxValue);
                    position += batch.Header.SizeInBytes;
                }
                if (position == start)
                    return false;
            }
            return true;
        }
        catch (CorruptRecordException)
        {
            return false;
        }
    }

    private static MetadataReplay Begin(SnapshotStore snapshots)
    {
        if (snapshots.Latest is not { } latest)
            return new MetadataReplay(new MetadataDelta(MetadataImage.Empty), nextOffset: 0, epoch: -1);
        var (bytes, _) = snapshots.Read(latest, 0, int.MaxValue)!.Value;
        return new MetadataReplay(new MetadataDelta(SnapshotFormat.Read(latest, bytes)), latest.Offset, latest.Epoch)
        {
            Voters = snapshots.ReadVoters(latest),
        };
    }
}
