using Platform.Broker.Replication;
using Platform.Storage;
using Platform.Storage.Tiering;

namespace Platform.Broker.Tiering;

/// <summary>Lets a follower begin where its leader's local log begins: leader epochs and producers of what comes before are
/// taken from remote storage instead of from records (KIP-405).</summary>
internal sealed class RemoteStateBuilder(RemoteLogContext context)
{
    /// <summary>Fetches what is needed and starts the log anew.</summary>
    /// <returns>False when this broker no longer follows in that epoch.</returns>
    /// <exception cref="KafkaException">It cannot be done now; the follower tries again.</exception>
    public async Task<bool> BuildAsync(
        Partition partition, int leaderEpoch, LeaderStart leader, CancellationToken cancellation)
    {
        var counters = context.Metrics.Of(partition.Id.Topic);
        Interlocked.Increment(ref counters.BuildRequests);
        try
        {
            var segment = Find(partition.RemoteId, leader);
            var epochs = await context.Storage.FetchIndexAsync(segment, RemoteIndexType.LeaderEpoch, cancellation);
            var producers = await context.Storage.FetchIndexAsync(
                segment, RemoteIndexType.ProducerSnapshot, cancellation);
            if (!partition.RebuildFromRemote(leaderEpoch, segment.EndOffset + 1, leader.LogStart, epochs, producers))
                return false;
            context.Logger.Rebuilt(partition.Id.TopicPartition, segment.EndOffset + 1, leader.LogStart);
            return true;
        }
        catch (Exception error) when (error is IOException and not KafkaStorageException)
        {
            Interlocked.Increment(ref counters.BuildErrors);
            throw new KafkaException(ErrorCode.KafkaStorageError,
                $"rebuilding the state of {partition.Id.TopicPartition} from remote storage failed: {error.Message}", error);
        }
    }

    private RemoteLogSegmentMetadata Find(TopicIdPartition id, LeaderStart leader)
    {
        if (context.Metadata.CacheOf(id) is not { } cache)
            throw new KafkaException(ErrorCode.KafkaStorageError,
                $"the remote log metadata of {id.TopicPartition} is not loaded yet");
        return cache.Find(leader.EpochBefore, leader.LocalStart - 1)
            ?? throw new KafkaException(ErrorCode.KafkaStorageError,
                $"the leader's local log of {id.TopicPartition} starts at offset {leader.LocalStart}, and no known remote segment ends before it");
    }
}
