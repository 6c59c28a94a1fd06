namespace Platform.Storage.Logs;

/// <summary>Closes the files of a log, so that the next start has nothing to recover.</summary>
internal sealed class LogShutdown(LocalLog log, LogOffsets offsets, LogProducers producers, LogFlusher flusher, LogLocks locks)
{
    internal void Close()
    {
        if (log.IsClosed)
            return;
        FinishFiles();
        flusher.Flush();
        ReleaseFiles();
    }

    /// <summary>Closes without flushing; the caller flushes the volume and then calls <see cref="SetFlushed"/>.</summary>
    internal void CloseUnflushed()
    {
        if (log.IsClosed)
            return;
        FinishFiles();
        log.Retriable("closing", () =>
        {
            log.LeaderEpochs.Write(offsets.End.Offset, flush: false);
            if (Array.Exists(log.Segments.All, static segment => segment.AbortedTransactions.NeedsChecksum))
                log.WriteTransactionIndexChecksums();
        });
        ReleaseFiles();
    }

    /// <summary>The volume was flushed, after the log had been closed.</summary>
    internal void SetFlushed()
    {
        offsets.BeginFlush();
        offsets.RaiseRecoveryPoint(offsets.End.Offset);
    }

    /// <summary>Closes the files without writing anything, as after a failure.</summary>
    internal void ReleaseFiles()
    {
        lock (locks.Structure)
        {
            lock (locks.State)
                log.ReleaseFiles();
        }
    }

    private void FinishFiles()
    {
        lock (locks.State)
        {
            log.Retriable("closing", log.Segments.Active.Seal);
            // Not flushed: one that a power cut tore is found by its CRC, and the log is replayed instead.
            if (offsets.End.Offset > offsets.LogStart)
                log.Optional("closing", () => producers.State.TakeSnapshot(flush: false));
        }
    }
}
