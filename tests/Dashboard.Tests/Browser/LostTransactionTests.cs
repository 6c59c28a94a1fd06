using Platform.Client.Network;
using Platform.Protocol.Records;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

public sealed class LostTransactionTests(Chromium chromium) : PlatformPage(chromium)
{
    private const long ProducerId = 4711;
    private const short LastVersionThatAsksNoCoordinator = 11;
    private static readonly TopicPartition Orders = new("orders", 0);

    // As brokers before 3.6 took them, which is where hanging transactions come from.
    protected override Dictionary<string, string> Settings => new() { ["transaction.partition.verification.enable"] = "false" };

    [Fact]
    public async Task A_transaction_that_no_coordinator_knows_of_is_found_and_aborted()
    {
        await WithTopicAsync("orders", messages: 2);
        await WriteWithoutCoordinatorAsync(DateTimeOffset.UtcNow.AddMinutes(-20));
        await Page.OpenAsync("/c/local/transactions");
        await Expect(Page.Locator("tbody")).ToContainTextAsync("hanging", Patient);

        await Button("Abort producer 4711").ClickAsync();
        await Page.FillAsync("#confirm-name", "producer 4711");
        await InDialog("Abort transaction").ClickAsync();

        await Expect(Page.Locator(".mud-snackbar")).ToContainTextAsync("The transaction of producer 4711 was aborted", Patient);
        Assert.All((await Admin.DescribeProducersAsync([Orders]))[Orders].Producers, producer => Assert.Null(producer.TransactionStartOffset));
        await Expect(Page.Locator("main")).Not.ToContainTextAsync("4711", new() { Timeout = 30_000 });
    }

    private async Task WriteWithoutCoordinatorAsync(DateTimeOffset at)
    {
        using var batch = new RecordBatchBuilder { ProducerId = ProducerId, ProducerEpoch = 0, BaseSequence = 0, IsTransactional = true };
        batch.Append(at.ToUnixTimeMilliseconds(), null, "lost"u8.ToArray());
        var request = new ProduceRequest
        {
            TransactionalId = "gone",
            Acks = -1,
            TimeoutMs = 10_000,
            TopicData = [new() { Name = Orders.Topic, PartitionData = [new() { Index = 0, Records = new RecordsData(batch.Build()) }] }],
        };
        var settings = new RequestSettings(MaxVersion: LastVersionThatAsksNoCoordinator);
        var answer = await Admin.Cluster.SendAsync(request, Destination.Node(1), settings, default);
        Assert.Equal(ErrorCode.None, answer.Responses[0].PartitionResponses[0].ErrorCode);
    }
}
