using System.Text;
using Platform.Storage.Checkpoints;
using Platform.Storage.Producers;
using Platform.Storage.Tiering;

namespace Platform.Storage.Logs;

/// <summary>A log whose older part lies in remote storage (KIP-405). What is between the begin of the whole log and that of its oldest
/// segment on this disk is there only.</summary>
internal sealed class LogTiering(
    LocalLog log, LogOffsets offsets, LogProducers producers, LogTruncation truncation, LogLocks locks,
    Func<bool>? keepLogStart)
{
    /// <summary>First offset on local disk that readers may see.</summary>
    internal long LocalStart => Math.Max(offsets.LogStart, log.FirstOffset);

    internal IReadOnlyList<(int Epoch, long StartOffset)> LeaderEpochs =>
        [.. log.LeaderEpochs.Entries.Select(static entry => (entry.Epoch, entry.StartOffset))];

    internal LeaderEpochLineage Lineage => new(LeaderEpochs, offsets.End.Offset);

    /// <summary>See <see cref="UnifiedLog.KnowsRemoteEpochs"/>.</summary>
    internal bool KnowsEpochs => offsets.LogStart >= LocalStart || Lineage.StartOffset < LocalStart;

    /// <summary>Notes up to where the log is in remote storage.</summary>
    internal void SetHighestOffset(long offset)
    {
        lock (locks.State)
            offsets.HighestRemote = offset;
    }

    /// <summary>See <see cref="UnifiedLog.RebuildFromRemote"/>.</summary>
    internal void Rebuild(
        long localStart, long logStart, ReadOnlyMemory<byte> leaderEpochs, ReadOnlyMemory<byte> producerSnapshot)
    {
        var epochs = Parse(leaderEpochs);
        if (producerSnapshot.Length > 0)
            ProducerSnapshot.Decode("restoring the producer state from remote storage", producerSnapshot.Span);
        truncation.StartOverAt(localStart);
        lock (locks.State)
        {
            foreach (var (epoch, startOffset) in epochs)
                log.LeaderEpochs.Assign(epoch, startOffset);
            log.LeaderEpochs.TruncateFromEnd(localStart);
            offsets.SetLogStart(logStart);
            log.LeaderEpochs.TruncateFromStart(logStart);
            log.Guarded("restoring the producer state from remote storage", () => LoadProducers(localStart, producerSnapshot));
            producers.OnHighWatermark();
        }
        // With the old checkpoint, a restart would drop the remote records from the log.
        if (keepLogStart?.Invoke() == false)
            throw log.Fail("rebuilding from remote storage", new IOException("The log start offset is not checkpointed"));
    }

    /// <summary>Takes the epochs of what is only in remote storage from a copy of this log, unless they are known.</summary>
    internal void RestoreEpochs(ReadOnlyMemory<byte> leaderEpochs)
    {
        var epochs = Parse(leaderEpochs);
        lock (locks.State)
        {
            if (KnowsEpochs)
                return;
            log.LeaderEpochs.Prepend(epochs.Where(entry => entry.StartOffset < LocalStart));
            log.LeaderEpochs.TruncateFromStart(offsets.LogStart);
        }
    }

    private static List<EpochEntry> Parse(ReadOnlyMemory<byte> leaderEpochs) =>
        LeaderEpochCache.Parse("restoring the leader epochs from remote storage", Encoding.UTF8.GetString(leaderEpochs.Span));

    private void LoadProducers(long offset, ReadOnlyMemory<byte> snapshot)
    {
        if (snapshot.Length > 0)
            AtomicFile.Write(log.Files, LogFileNames.For(log.Path, offset, LogFileNames.Snapshot), snapshot.Span);
        log.LeaderEpochs.Write(offset, flush: true);
        producers.State.Reload(offset, offset);
    }
}
