using Npgsql.Replication;

namespace Platform.Connectors.ChangeCapture.Postgres;

/// <summary>Advances the offset to the server's keepalive position. Otherwise the slot of idle tables would retain all WAL of the other tables.</summary>
internal sealed class IdleProgress(ReplicationConnection replication, EventWriter events, WalPosition position, TimeSpan interval, TimeProvider time)
{
    private (Task Read, long Lsn, long At)? _sample;

    /// <summary>Advances if the same read has been pending for a whole interval. A newer position may belong to a message that is still in flight.</summary>
    public void Check(Task read)
    {
        if (read.IsCompleted || !position.IsBetweenTransactions)
            return;
        if (_sample is { } sample && sample.Read == read)
        {
            if (time.GetElapsedTime(sample.At) < interval)
                return;
            if (sample.Lsn > position.CommitLsn)
                events.Advance(position.Complete(sample.Lsn));
        }
        _sample = (read, (long)(ulong)replication.LastReceivedLsn, time.GetTimestamp());
    }
}
