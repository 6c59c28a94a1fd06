using Platform.Client.Network;
using Altered = Platform.Protocol.Messages.AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestTopic;
using Deleted = Platform.Protocol.Messages.DeleteShareGroupOffsetsRequest.DeleteShareGroupOffsetsRequestTopic;
using Described = Platform.Protocol.Messages.DescribeShareGroupOffsetsResponse.DescribeShareGroupOffsetsResponsePartition;

namespace Platform.Client.Admin;

/// <content>Groups whose members share partitions record by record (KIP-932). Brokers tell of them by requests of their own.</content>
public sealed partial class AdminClient
{
    /// <summary>State, members and assignments of a share group; null when there is none of that name.</summary>
    public async Task<GroupDescription?> DescribeShareGroupAsync(string groupId, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var coordinator = Destination.GroupCoordinator(groupId);
        if (!await SupportsAsync(ApiKey.ShareGroupDescribe, coordinator, cancellation))
            return null;
        var response = await SendAsync(new ShareGroupDescribeRequest { GroupIds = [groupId] }, coordinator, cancellation,
            static answer => Retriable(answer.Groups[0].ErrorCode));
        return response.Groups[0].ErrorCode is ErrorCode.GroupIdNotFound or ErrorCode.UnsupportedVersion ? null
            : GroupParser.Share(response.Groups[0], await _cluster.CoordinatorIdAsync(coordinator, cancellation));
    }

    /// <summary>Where a share group is. Records are done with in any order, so that what counts as committed is the end of a partition without as many
    /// as are left.</summary>
    public async Task<IReadOnlyDictionary<TopicPartition, OffsetAndMetadata>> ListShareGroupOffsetsAsync(
        string groupId, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var told = await DescribeSharePartitionsAsync(groupId, cancellation);
        var ends = await ListOffsetsAsync(told.Keys, OffsetSpec.Latest, cancellation);
        // Brokers before Kafka 4.2 do not tell how many are left.
        return told.ToDictionary(static one => one.Key, one => new OffsetAndMetadata(
            one.Value.Lag >= 0 && ends.GetValueOrDefault(one.Key) is { Error: ErrorCode.None, Offset: var end } ? end - one.Value.Lag : one.Value.StartOffset));
    }

    /// <summary>The partitions that have a start offset. With requiresAll, an unavailable one is an error.</summary>
    internal async Task<Dictionary<TopicPartition, Described>> DescribeSharePartitionsAsync(
        string groupId, CancellationToken cancellation, bool requiresAll = false)
    {
        var response = await SendAsync(new DescribeShareGroupOffsetsRequest { Groups = [new() { GroupId = groupId, Topics = null }] },
            Destination.GroupCoordinator(groupId), cancellation, static answer => answer.Groups[0].ErrorCode);
        var errors = response.Groups[0].Topics.SelectMany(static topic => topic.Partitions, static (_, one) => one.ErrorCode);
        if (requiresAll)
            KafkaException.ThrowIfError(errors.FirstOrDefault(static error => error != ErrorCode.None), $"group {groupId}");
        return (from topic in response.Groups[0].Topics
                from partition in topic.Partitions
                where partition is { ErrorCode: ErrorCode.None, StartOffset: >= 0 }
                select (Key: new TopicPartition(topic.TopicName, partition.PartitionIndex), partition))
            .ToDictionary(static one => one.Key, static one => one.partition);
    }

    /// <summary>Sets where a share group that has no members goes on.</summary>
    public async Task<IReadOnlyList<ItemResult<TopicPartition>>> AlterShareGroupOffsetsAsync(
        string groupId, IReadOnlyDictionary<TopicPartition, OffsetAndMetadata> offsets, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new AlterShareGroupOffsetsRequest
        {
            GroupId = groupId,
            Topics = [.. offsets.GroupBy(static offset => offset.Key.Topic).Select(static topic => new Altered
            {
                TopicName = topic.Key,
                Partitions = [.. topic.Select(static offset => new AlterShareGroupOffsetsRequest.AlterShareGroupOffsetsRequestPartition
                {
                    PartitionIndex = offset.Key.Partition,
                    StartOffset = offset.Value.Offset,
                })],
            })],
        };
        var response = await SendAsync(request, Destination.GroupCoordinator(groupId), cancellation, static answer => answer.ErrorCode);
        return [.. response.Responses.SelectMany(static topic => topic.Partitions.Select(partition => new ItemResult<TopicPartition>(
            new TopicPartition(topic.TopicName, partition.PartitionIndex), partition.ErrorCode, partition.ErrorMessage)))];
    }

    /// <summary>Has a share group that has no members forget topics.</summary>
    public async Task<IReadOnlyList<ItemResult<string>>> DeleteShareGroupOffsetsAsync(
        string groupId, IEnumerable<string> topics, CancellationToken cancellation = default)
    {
        CallerContext.Leave();
        var request = new DeleteShareGroupOffsetsRequest { GroupId = groupId, Topics = [.. topics.Select(static name => new Deleted { TopicName = name })] };
        var response = await SendAsync(request, Destination.GroupCoordinator(groupId), cancellation, static answer => answer.ErrorCode);
        return [.. response.Responses.Select(static topic => new ItemResult<string>(topic.TopicName, topic.ErrorCode, topic.ErrorMessage))];
    }
}
