using Platform.Client.Network;

namespace Platform.Backup;

/// <summary>Sends requests to the leader of one partition, and follows the leadership until <c>default.api.timeout.ms</c> has passed.</summary>
internal sealed class PartitionLeader(AdminClient admin, TopicPartition partition, Uuid topicId)
{
    // A broker whose metadata lags also reports a topic as unknown, so one such response proves nothing.
    private const int MissesUntilDeleted = 8;

    private int _misses;

    public TopicPartition Partition => partition;

    /// <summary><see cref="Uuid.Zero"/> if the cluster has no topic ids.</summary>
    public Uuid TopicId => topicId;

    /// <summary>The leader epoch in the client's metadata, or -1.</summary>
    public int Epoch => admin.Cluster.Metadata.Partition(partition)?.LeaderEpoch ?? -1;

    /// <summary>Repeats <paramref name="call"/> while it throws a retriable <see cref="KafkaException"/>.</summary>
    /// <exception cref="TopicDeletedException">The topic no longer exists, or has another id.</exception>
    public Task<T> CallAsync<T>(ConnectionUse use, Func<BrokerConnection, Task<T>> call, CancellationToken cancellation) =>
        admin.Cluster.RetryAsync(async token =>
        {
            try
            {
                var leader = admin.Cluster.Metadata.LeaderOf(partition) ?? throw KafkaException.For(ErrorCode.LeaderNotAvailable, $"{partition}");
                return await call(await admin.Cluster.ConnectAsync(Destination.Node(leader.Id), use, token));
            }
            catch (KafkaException error) when (error.IsRetriable)
            {
                await RefreshAsync(token);
                throw;
            }
        }, cancellation);

    private async Task RefreshAsync(CancellationToken cancellation)
    {
        var topic = (await admin.DescribeTopicsAsync([partition.Topic], cancellation))[0];
        _misses = topic.Error == ErrorCode.UnknownTopicOrPartition ? _misses + 1 : 0;
        var isReplaced = topic.Error == ErrorCode.None && topic.Id != topicId;
        if (isReplaced || _misses >= MissesUntilDeleted)
            throw new TopicDeletedException(partition.Topic);
    }
}
