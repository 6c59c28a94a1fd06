using Platform.Broker.Metadata;
using Platform.Broker.Network;
using Platform.Broker.Replication;
using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>DeleteRecords (key 21): moves the start of logs forward, and answers when every replica has; -1 deletes
/// everything committed.</summary>
internal sealed class DeleteRecordsHandler(ReplicaManager replicas, MetadataCache metadata)
    : IApiHandler<DeleteRecordsRequest, DeleteRecordsResponse>
{
    private const long ToHighWatermark = -1;
    private const long InvalidLowWatermark = -1;

    public async ValueTask<DeleteRecordsResponse?> HandleAsync(DeleteRecordsRequest request, RequestContext context)
    {
        var response = new DeleteRecordsResponse();
        // All partitions start before the first wait, so a slow one delays no other, and the timeout runs once.
        var deletions = request.Topics.ConvertAll(topic =>
            topic.Partitions.ConvertAll(partition => DeleteAsync(topic.Name, partition, request.TimeoutMs)));
        foreach (var (topic, partitions) in request.Topics.Zip(deletions))
        {
            var result = new DeleteRecordsResponse.DeleteRecordsTopicResult { Name = topic.Name };
            foreach (var deletion in partitions)
                result.Partitions.Add(await deletion);
            response.Topics.Add(result);
        }
        return response;
    }

    public DeleteRecordsResponse? Fail(DeleteRecordsRequest request, ErrorCode error, string message) => new()
    {
        Topics = [.. request.Topics.Select(topic => new DeleteRecordsResponse.DeleteRecordsTopicResult
        {
            Name = topic.Name,
            Partitions = [.. topic.Partitions.Select(partition => Answer(partition.PartitionIndex, error))],
        })],
    };

    private async Task<DeleteRecordsResponse.DeleteRecordsPartitionResult> DeleteAsync(
        string topic, DeleteRecordsRequest.DeleteRecordsPartition asked, int timeoutMs)
    {
        if (Refuse(topic, asked, out var partition) is var refusal && refusal != ErrorCode.None)
            return Answer(asked.PartitionIndex, refusal);
        await partition!.Io.ToAppendThreadIfSlow();
        var (error, offset, leaderEpoch) = partition.DeleteRecords(asked.Offset == ToHighWatermark ? null : asked.Offset);
        if (error == ErrorCode.None && !await partition.TryFlushLogStartAsync())
            error = partition.IsLeader ? ErrorCode.KafkaStorageError : ErrorCode.NotLeaderOrFollower;
        if (error == ErrorCode.None)
            error = await replicas.WhenDeletedAsync(partition, offset, leaderEpoch, timeoutMs);
        var answer = Answer(asked.PartitionIndex, error);
        if (error == ErrorCode.None)
            answer.LowWatermark = partition.LowWatermark;
        return answer;
    }

    private ErrorCode Refuse(string topic, DeleteRecordsRequest.DeleteRecordsPartition asked, out Partition? partition)
    {
        partition = null;
        if (InternalTopics.IsInternal(topic))
            return ErrorCode.InvalidTopicException;
        partition = replicas.Find(new TopicPartition(topic, asked.PartitionIndex));
        if (partition is null)
            return metadata.WhyNotHosted(topic, Uuid.Zero, asked.PartitionIndex);
        if (partition.CheckLeader(currentLeaderEpoch: -1) is var error && error != ErrorCode.None)
            return error;
        return partition.Log.Config.CleanupPolicy == CleanupPolicies.Compact ? ErrorCode.PolicyViolation : ErrorCode.None;
    }

    private static DeleteRecordsResponse.DeleteRecordsPartitionResult Answer(int partition, ErrorCode error) =>
        new() { PartitionIndex = partition, ErrorCode = error, LowWatermark = InvalidLowWatermark };
}
