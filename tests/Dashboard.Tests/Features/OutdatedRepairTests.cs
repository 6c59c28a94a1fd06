using Platform.Client.Metadata;
using Platform.Client.Producing;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Features.Groups;
using Platform.Dashboard.Features.Transactions;
using Platform.Dashboard.Shared;
using Platform.Operations.Admin;

namespace Platform.Dashboard.Tests.Features;

/// <summary>A repair does no more than its preview showed, even if the cluster has changed since then.</summary>
public sealed class OutdatedRepairTests : IAsyncLifetime
{
    private static readonly TopicPartition Orders = new("orders", 0);

    private TestCluster _broker = null!;
    private AdminClient _admin = null!;
    private ClusterCommands _commands = null!;

    public async Task InitializeAsync()
    {
        _broker = await TestCluster.StartAsync(["broker,controller"]);
        _admin = _broker.Admin();
        await _admin.CreateTopicsAsync([new NewTopic(Orders.Topic, 2, 1)]).ThrowIfAnyFailed();
        var options = new DashboardOptions { Patience = TimeSpan.FromMinutes(1) };
        var audit = new AuditTrail(options, new AuditLog(options));
        _commands = new ClusterCommands(_admin, new Viewer(options), audit, options);
    }

    public async Task DisposeAsync()
    {
        await _admin.DisposeAsync();
        await _broker.DisposeAsync();
    }

    [Theory]
    [InlineData(ResetTo.Offset, 3, 4)]
    [InlineData(ResetTo.Offset, 4, 4)]
    [InlineData(ResetTo.Offset, 8, 8)]
    [InlineData(ResetTo.Offset, 1, 1)]
    [InlineData(ResetTo.Earliest, 8, 0)]
    public async Task A_skip_neither_rewinds_a_group_nor_skips_further_records(ResetTo to, long since, long after)
    {
        await using var producer = _broker.Producer();
        for (var i = 0; i < 10; i++)
            await SendAsync(producer, partition: 0);
        await CommitAsync(3);
        var (plan, _) = await _commands.PlanAsync(ResetOfOrders(to, 4));
        await CommitAsync(since);

        var error = await _commands.ResetAsync(plan!, _ => { });

        Assert.Equal(after, (await _admin.ListGroupOffsetsAsync("billing"))[Orders].Offset);
        Assert.Equal(after != plan!.Rows[0].Next, error?.Contains("since the preview") ?? false);
    }

    [Fact]
    public async Task The_preview_counts_neither_markers_nor_aborted_records()
    {
        // Offsets 1 to 3 are a commit marker, an aborted record and an abort marker.
        await using var producer = await BeginAsync();
        await producer.CommitTransactionAsync();
        producer.BeginTransaction();
        await SendAsync(producer, partition: 0);
        await producer.AbortTransactionAsync();
        producer.BeginTransaction();
        await SendAsync(producer, partition: 0);
        await producer.CommitTransactionAsync();
        await CommitAsync(1);

        await Eventually.AssertAsync(async () =>
        {
            var (plan, _) = await _commands.PlanAsync(ResetOfOrders(ResetTo.Offset, 5));
            Assert.Equal((5, 1), (plan!.Rows[0].Next, plan.Rows[0].Skipped));
        });
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task An_abort_does_not_fence_a_producer_that_has_committed_since(bool hasBegunAnother)
    {
        await using var producer = await BeginAsync();
        var shown = await TransactionWatch.DescribeAsync(_admin, "payments", default);
        await producer.CommitTransactionAsync();
        await Eventually.TrueAsync(() => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds() > shown.StartMs);
        producer.BeginTransaction();
        if (hasBegunAnother)
            await SendAsync(producer, partition: 0);

        Assert.Contains("its producer was not fenced", await _commands.AbortAsync(shown));

        await SendAsync(producer, partition: 0);
        await producer.CommitTransactionAsync();
    }

    [Fact]
    public async Task A_transaction_that_has_added_a_partition_since_is_aborted()
    {
        await using var producer = await BeginAsync();
        var shown = await TransactionWatch.DescribeAsync(_admin, "payments", default);
        await SendAsync(producer, partition: 1);

        Assert.Null(await _commands.AbortAsync(shown));

        await Assert.ThrowsAnyAsync<KafkaException>(() => producer.CommitTransactionAsync());
    }

    private static async Task SendAsync(KafkaProducer producer, int partition) =>
        await producer.SendAsync(new ProducerRecord(Orders.Topic, "order"u8.ToArray()) { Partition = partition });

    private static OffsetReset ResetOfOrders(ResetTo to, long number) =>
        new("billing", new ResetWish(to, number)) { Topic = Orders.Topic, Partitions = [Orders.Partition] };

    private async Task CommitAsync(long offset) => await _admin.AlterGroupOffsetsAsync(
        "billing", new Dictionary<TopicPartition, OffsetAndMetadata> { [Orders] = new(offset) }).ThrowIfAnyFailed();

    private async Task<KafkaProducer> BeginAsync()
    {
        var producer = new KafkaProducer(
            new ProducerOptions { BootstrapServers = _broker.BootstrapServers, TransactionalId = "payments" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await SendAsync(producer, partition: 0);
        return producer;
    }
}
