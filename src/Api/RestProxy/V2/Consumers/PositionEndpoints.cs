using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.RestProxy.V2.Metadata;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.V2.Consumers;

/// <summary>Where instances read next, and what their groups have committed.</summary>
internal static class PositionEndpoints
{
    private const string Positions = ConsumerEndpoints.InstancePath + "/positions";
    private const string Offsets = ConsumerEndpoints.InstancePath + "/offsets";

    public static void MapPositions(this RouteGroupBuilder v2)
    {
        var consumers = v2.MapGroup("").WithTags(ConsumerEndpoints.Tag).RunsAtOwner();
        consumers.MapPost(Positions, SeekAsync).WithName("seekV2").TakesV2<SeekRequest>()
            .WithSummary("Seek to offsets or timestamps");
        consumers.MapPost(Positions + "/beginning", SeekToBeginningAsync).WithName("seekToBeginningV2")
            .TakesV2<PartitionList>().WithSummary("Seek to the beginning of partitions");
        consumers.MapPost(Positions + "/end", SeekToEndAsync).WithName("seekToEndV2").TakesV2<PartitionList>()
            .WithSummary("Seek to the end of partitions");
        consumers.MapPost(Offsets, CommitAsync).WithName("commitOffsetsV2").TakesV2<OffsetList>(isOptional: true)
            .WithSummary("Commit all fetched records, or the offsets of the last processed records")
            .WithDescription("async=true is accepted for older clients, but the response is always sent after the commit has completed.");
        consumers.MapGet(Offsets, GetCommittedAsync).WithName("getCommittedOffsetsV2")
            .WithSummary("Get the committed offsets of the partitions in the body or the query");
    }

    private static async Task<NoContentAnswer> SeekAsync(
        HttpContext context, ConsumerInstances instances, ClusterGateway gateway, string group, string instance)
    {
        var consumer = instances.Require(group, instance);
        var request = await JsonBody.ReadAsync<SeekRequest>(context);
        if (request.Offsets?.FirstOrDefault(item => item.Offset < 0) is { } negative)
            throw ProblemException.Invalid($"offset {negative.Offset} of {negative.ToTopicPartition()} is negative.");
        await using var turn = await instances.EnterAsync(consumer, context);
        var target = (request.Offsets ?? []).Select(item => (At: item.ToTopicPartition(), item.Offset)).ToList();
        foreach (var item in request.Timestamps ?? [])
        {
            var spec = OffsetSpec.ForTimestamp(Math.Max(0, item.Timestamp.ToUnixTimeMilliseconds()));
            target.AddRange(await LookUpAsync(gateway, consumer, [item.ToTopicPartition()], spec, context.RequestAborted));
        }
        await MoveAsync(consumer, instances.AreKept, target, context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    // A commit that is further on must not win over where the client wants to be, when another process goes on.
    private static async Task MoveAsync(ConsumerInstance consumer, bool isKept,
        IReadOnlyList<(TopicPartition At, long Offset)> target, CancellationToken cancellation)
    {
        foreach (var (partition, _) in target)
            consumer.RequireAssigned(partition);
        var committed = isKept && target.Count > 0
            ? await consumer.CommittedAsync([.. target.Select(one => one.At).Distinct()], cancellation) : null;
        foreach (var (partition, offset) in target)
            consumer.Seek(partition, offset,
                committed is not null && committed.TryGetValue(partition, out var found) ? found.Offset : -1);
    }

    private static async Task<IEnumerable<(TopicPartition At, long Offset)>> LookUpAsync(ClusterGateway gateway, ConsumerInstance consumer,
        IReadOnlyList<TopicPartition> partitions, OffsetSpec spec, CancellationToken cancellation)
    {
        var readCommitted = consumer.Settings.IsolationLevel == IsolationLevel.ReadCommitted;
        var found = await gateway.Admin.ListOffsetsAsync(partitions.ToDictionary(one => one, _ => spec), readCommitted, cancellation);
        foreach (var partition in partitions)
            KafkaException.ThrowIfError(found[partition].Error, $"offset of {partition}");
        // No record is that young: then the end is the place.
        var young = partitions.Where(partition => found[partition].Offset < 0).ToList();
        var ends = young.Count == 0 ? [] : await LookUpAsync(gateway, consumer, young, OffsetSpec.Latest, cancellation);
        return partitions.Except(young).Select(partition => (partition, found[partition].Offset)).Concat(ends);
    }

    private static Task<NoContentAnswer> SeekToBeginningAsync(HttpContext context, ConsumerInstances instances,
        ClusterGateway gateway, string group, string instance) =>
        SeekToEdgeAsync(context, instances, gateway, instances.Require(group, instance), OffsetSpec.Earliest);

    private static Task<NoContentAnswer> SeekToEndAsync(HttpContext context, ConsumerInstances instances,
        ClusterGateway gateway, string group, string instance) =>
        SeekToEdgeAsync(context, instances, gateway, instances.Require(group, instance), OffsetSpec.Latest);

    private static async Task<NoContentAnswer> SeekToEdgeAsync(HttpContext context, ConsumerInstances instances,
        ClusterGateway gateway, ConsumerInstance consumer, OffsetSpec edge)
    {
        var request = await JsonBody.ReadAsync<PartitionList>(context);
        await using var turn = await instances.EnterAsync(consumer, context);
        var partitions = (request.Partitions ?? []).Select(one => one.ToTopicPartition()).Distinct().ToList();
        foreach (var partition in partitions)
            consumer.RequireAssigned(partition);
        var target = await LookUpAsync(gateway, consumer, partitions, edge, context.RequestAborted);
        await MoveAsync(consumer, instances.AreKept, [.. target], context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<V2Answer<IReadOnlyList<OffsetItem>>> CommitAsync(
        HttpContext context, ConsumerInstances instances, ClusterGateway gateway, string group, string instance, bool? async)
    {
        // Nobody minds an answer that says more than was asked for.
        _ = async;
        var consumer = instances.Require(group, instance);
        var request = await JsonBody.ReadOptionalAsync<OffsetList>(context);
        await using var turn = await instances.EnterAsync(consumer, context);
        if (request?.Offsets is { Count: > 0 } offsets)
        {
            var explicitOffsets = await ToCommitAsync(consumer, gateway, offsets, context.RequestAborted);
            await consumer.CommitExplicitAsync(explicitOffsets, context.RequestAborted);
            return new([]);
        }
        await consumer.CommitDeliveredAsync(context.RequestAborted);
        if (consumer.IsDeliveryInDoubt)
            throw V2Problems.DeliveryInDoubt();
        return new([]);
    }

    // Clients name the last record that they processed; Kafka keeps the next one to read.
    private static async Task<Dictionary<TopicPartition, OffsetAndMetadata>> ToCommitAsync(ConsumerInstance consumer,
        ClusterGateway gateway, IReadOnlyList<OffsetItem> offsets, CancellationToken cancellation)
    {
        var commit = new Dictionary<TopicPartition, OffsetAndMetadata>();
        foreach (var item in offsets)
        {
            var partition = item.ToTopicPartition();
            if (item.Offset is < 0 or long.MaxValue)
                throw ProblemException.Invalid($"offset {item.Offset} of {partition} is not a valid record offset.");
            // The group would be asked again and again for a minute, because the partition might be about to appear.
            if (!consumer.Assignment.Contains(partition))
                await MetadataEndpoints.RequireAsync(gateway, item.Topic, item.Partition, cancellation);
            commit[partition] = new OffsetAndMetadata(item.Offset + 1, -1, item.Metadata ?? "");
        }
        return commit;
    }

    private static async Task<V2Answer<OffsetList>> GetCommittedAsync(HttpContext context,
        ConsumerInstances instances, string group, string instance, string? topic, int? partition)
    {
        var consumer = instances.Require(group, instance);
        var body = await JsonBody.ReadOptionalAsync<PartitionList>(context);
        var asked = body?.Partitions?.Select(one => one.ToTopicPartition()).ToList() ?? [];
        if (topic is not null && partition is { } index)
            asked.Add(new TopicPartition(topic, index));
        if (asked.Count == 0)
            throw V2Problems.PartitionNotFound();
        await using var turn = await instances.EnterAsync(consumer, context);
        var committed = await consumer.CommittedAsync(asked, context.RequestAborted);
        return new(new OffsetList([.. asked.Where(committed.ContainsKey).Select(one =>
            new OffsetItem(one.Topic, one.Partition, committed[one].Offset, committed[one].Metadata ?? ""))]));
    }
}
