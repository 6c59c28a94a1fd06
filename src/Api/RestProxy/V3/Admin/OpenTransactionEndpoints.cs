using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client.Admin;
using Platform.Operations.Admin;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>A transactional id and the state of its latest transaction.</summary>
internal sealed record KafkaTransactionListing(string TransactionalId, int CoordinatorId, long ProducerId, string State);

/// <summary>A partition of a topic.</summary>
internal sealed record KafkaPartitionName(string TopicName, int PartitionId)
{
    public static KafkaPartitionName Of(TopicPartition partition) => new(partition.Topic, partition.Partition);
}

/// <summary>The latest transaction of a transactional id. The timeout is null for a two-phase commit.</summary>
internal sealed record KafkaTransaction(
    string TransactionalId, int CoordinatorId, long ProducerId, int ProducerEpoch, string State, int? TimeoutMs,
    long? StartTimeMs, IReadOnlyList<KafkaPartitionName> Partitions);

/// <summary>An open transaction that is unknown to its coordinator. It blocks read_committed consumers.</summary>
internal sealed record KafkaHangingTransaction(
    string TopicName, int PartitionId, long StartOffset, long ProducerId, int ProducerEpoch, long? LastTimestampMs);

/// <summary>The hanging transactions, and the partitions whose leader did not report its producers.</summary>
internal sealed record KafkaHangingTransactions(
    IReadOnlyList<KafkaHangingTransaction> Data, IReadOnlyList<KafkaPartitionName> UncheckedPartitions);

/// <summary>The partition and the first offset of a hanging transaction.</summary>
internal sealed record AbortHangingTransactionRequest(string TopicName, int PartitionId, long StartOffset);

internal static class OpenTransactionEndpoints
{
    public static void MapOpenTransactions(this RouteGroupBuilder admin)
    {
        var routes = admin.MapGroup("/{clusterId}").WithTags("Transaction (v3)");
        routes.MapGet("/transactions", ListAsync).WithName("listKafkaTransactions")
            .WithSummary("List the transactional ids, optionally only those in a state such as Ongoing");
        routes.MapGet("/transactions/{transactionalId}", GetAsync).WithName("getKafkaTransaction")
            .WithSummary("Get the state and the partitions of a transactional id");
        routes.MapPost("/transactions/{transactionalId}:abort", AbortAsync).WithName("abortKafkaTransaction")
            .WithSummary("Abort the transaction of a transactional id, and fence its producer");
        routes.MapGet("/hanging-transactions", FindHangingAsync).WithName("listKafkaHangingTransactions")
            .WithSummary("Find open transactions that are unknown to their coordinator");
        routes.MapPost("/hanging-transactions:abort", AbortHangingAsync).WithName("abortKafkaHangingTransaction")
            .Takes<AbortHangingTransactionRequest>()
            .WithSummary("Write an abort marker for a hanging transaction, or fence the producer of a live one");
    }

    private static async Task<V3Answer<ResourceList<KafkaTransactionListing>>> ListAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string? state)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        var filter = new TransactionFilter(state is null ? null : [state]);
        var found = await gateway.Admin.ListTransactionsAsync(filter, context.RequestAborted);
        var rows = found.Select(static one =>
            new KafkaTransactionListing(one.TransactionalId, one.CoordinatorId, one.ProducerId, one.State));
        return new(links.List("KafkaTransactionList", links.Url("transactions"), rows, one => new(one.TransactionalId)));
    }

    private static async Task<V3Answer<KafkaTransaction>> GetAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string transactionalId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var id = PathSegment.Decode(transactionalId);
        var found = await gateway.Admin.DescribeTransactionAsync(id, context.RequestAborted);
        return new(new KafkaTransaction(
            id, found.CoordinatorId, found.ProducerId, found.ProducerEpoch, found.State,
            found.IsTwoPhase ? null : found.TimeoutMs, found.StartTimeMs < 0 ? null : found.StartTimeMs,
            [.. found.Partitions.Select(KafkaPartitionName.Of)]));
    }

    private static async Task<NoContentAnswer> AbortAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string transactionalId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await TransactionRepair.AbortAsync(gateway.Admin, PathSegment.Decode(transactionalId), context.RequestAborted);
        return NoContentAnswer.Instance;
    }

    private static async Task<V3Answer<KafkaHangingTransactions>> FindHangingAsync(
        HttpContext context, ClusterGateway gateway, string clusterId, string? topic_name, int? partition_id,
        int? max_transaction_timeout_minutes)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        await AdminAccess.RequireDescribeAsync(context);
        var minutes = max_transaction_timeout_minutes ?? TransactionRepair.DefaultMaxTimeoutMinutes;
        var (found, unknown) = await TransactionRepair.FindHangingAsync(
            gateway.Admin, topic_name, partition_id, minutes, context.RequestAborted);
        var rows = found.Select(static one => new KafkaHangingTransaction(one.Topic, one.Partition, one.StartOffset,
            one.ProducerId, one.ProducerEpoch, one.LastTimestamp?.ToUnixTimeMilliseconds()));
        return new(new KafkaHangingTransactions([.. rows], [.. unknown.Select(KafkaPartitionName.Of)]));
    }

    private static async Task<NoContentAnswer> AbortHangingAsync(
        HttpContext context, ClusterGateway gateway, string clusterId)
    {
        await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadAsync<AbortHangingTransactionRequest>(context);
        var partition = new TopicPartition(request.TopicName, request.PartitionId);
        await TransactionRepair.AbortAsync(gateway.Admin, partition, request.StartOffset, context.RequestAborted);
        return NoContentAnswer.Instance;
    }
}
