using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Records;

/// <summary>The offsets before which to delete records.</summary>
internal sealed record DeleteRecordsRequest(IReadOnlyList<DeleteRecordsItem> Data);

/// <summary>Deletes all records before the offset. -1 deletes all records.</summary>
internal sealed record DeleteRecordsItem(int PartitionId, long Offset);

/// <summary>The new log start offsets of the partitions.</summary>
internal sealed record DeleteRecordsResponse(IReadOnlyList<DeletedRecords> Data);

/// <summary>The new log start offset of a partition, or the reason why nothing was deleted.</summary>
internal sealed record DeletedRecords(int PartitionId, long? LowWatermark, int? ErrorCode, string? Message);

/// <summary>Deleting records from the start of partitions; the reference product has none of it.</summary>
internal static class DeleteRecordsEndpoints
{
    public static void MapDeleteRecords(this RouteGroupBuilder v3) =>
        v3.MapPost("/{clusterId}/topics/{topicName}/records:delete", DeleteAsync).WithName("deleteRecords")
            .WithTags("Records (v3)").Takes<DeleteRecordsRequest>()
            .WithSummary("Delete the records of partitions below an offset");

    private static async Task<V3Answer<DeleteRecordsResponse>> DeleteAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string topicName)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<DeleteRecordsRequest>(context);
        var topic = await TopicEndpoints.RequireAsync(gateway, topicName, context.RequestAborted);
        var before = new Dictionary<TopicPartition, long>();
        foreach (var item in request.Data)
        {
            if (topic.Partition(item.PartitionId) is null)
                throw new OperationException(Rejection.NotFound, $"topic {topic.Name} has no partition {item.PartitionId}");
            if (item.Offset < -1 || !before.TryAdd(new TopicPartition(topic.Name, item.PartitionId), item.Offset))
                throw ProblemException.Invalid($"partition {item.PartitionId}: one offset of 0 or more, or -1, is expected.");
        }
        if (before.Count == 0)
            throw ProblemException.Invalid("\"data\" is empty: list the partitions.");
        var deleted = await gateway.Admin.DeleteRecordsAsync(before, context.RequestAborted);
        return new(new DeleteRecordsResponse([.. deleted.OrderBy(one => one.Key.Partition).Select(one =>
            one.Value.Error == ErrorCode.None
                ? new DeletedRecords(one.Key.Partition, one.Value.LowWatermark, null, null)
                : new DeletedRecords(one.Key.Partition, null, KafkaProblems.CodeOf(one.Value.Error),
                    one.Value.Error.Describe()))]));
    }
}
