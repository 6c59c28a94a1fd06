using Platform.Client;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Serialization;
using Platform.Client.Sharing;
using Platform.Serialization.Registry;
using Platform.Serialization.Serializers;

namespace Platform.Demo;

/// <summary>The producers and consumers of the demo shop. Each method runs until it is cancelled or fails.</summary>
internal sealed class ShopClients(string bootstrapServers, ClientSecurity? security, Uri registryUrl)
{
    public const string Orders = "demo-orders";
    public const string Payments = "demo-payments";
    public const string PageViews = "demo-page-views";
    public const string Emails = "demo-emails";

    private const int MinOrdersPerTick = 1;
    private const int MaxOrdersPerTick = 3;
    private const int PageViewsPerOrder = 4;

    /// <summary>The shop produces 40 page views per second on average, so a group that is limited to this rate falls behind.</summary>
    private const int AnalyticsRecordsPerSecond = 25;

    /// <summary>About as much as the lagging group processes per partition and second. With the default of 1 MiB, it would fetch minutes of its
    /// backlog at once and then nothing, and the throughput chart would show spikes.</summary>
    private const int AnalyticsFetchBytes = 1024;

    private static readonly TimeSpan Tick = TimeSpan.FromMilliseconds(200);
    private static readonly TimeSpan OneSecond = TimeSpan.FromSeconds(1);

    public AdminClient CreateAdmin() => new(new ClientOptions { BootstrapServers = bootstrapServers, Security = security });

    public async Task ProduceAsync(CancellationToken stopping)
    {
        using var registry = new SchemaRegistryClient(new SchemaRegistryOptions(registryUrl.AbsoluteUri));
        var avro = RegistrySerdes.Avro<Order>(registry, new() { Schema = ShopEvents.OrderSchema, TruncateTimes = true });
        var protobuf = RegistrySerdes.Protobuf<Payment>(registry, new() { Schema = ShopEvents.PaymentSchema });
        var jsonSchema = RegistrySerdes.JsonSchema<PageView>(registry, new() { JsonOptions = Serdes.JsonOptions });
        var options = new ProducerOptions { BootstrapServers = bootstrapServers, Security = security, ClientId = "storefront" };
        await using var producer = new KafkaProducer(options);
        await using var orders = new KafkaProducer<string, Order>(producer, valueSerializer: avro);
        await using var payments = new KafkaProducer<string, Payment>(producer, valueSerializer: protobuf);
        await using var pageViews = new KafkaProducer<string, PageView>(producer, valueSerializer: jsonSchema);
        await using var emails = new KafkaProducer<string, Email>(producer, valueSerializer: Serdes.Json<Email>());

        using var timer = new PeriodicTimer(Tick);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            var count = Random.Shared.Next(MinOrdersPerTick, MaxOrdersPerTick + 1);
            for (var i = 0; i < count; i++)
            {
                var order = ShopEvents.NewOrder(DateTimeOffset.UtcNow);
                await orders.PostAsync(new(Orders, order.OrderId, order), cancellation: stopping);
                await payments.PostAsync(new(Payments, order.OrderId, ShopEvents.PaymentFor(order)), cancellation: stopping);
                await emails.PostAsync(new(Emails, order.OrderId, ShopEvents.ConfirmationOf(order)), cancellation: stopping);
            }
            for (var i = 0; i < count * PageViewsPerOrder; i++)
            {
                var view = ShopEvents.NewPageView();
                await pageViews.PostAsync(new(PageViews, view.CustomerId, view), cancellation: stopping);
            }
            await producer.FlushAsync(stopping);
        }
    }

    /// <summary>A member of the group that keeps up.</summary>
    public Task FulfillAsync(int member, CancellationToken stopping) =>
        ConsumeAsync(Member("demo-fulfillment", $"fulfillment-{member}"), [Orders, Payments], stopping);

    /// <summary>The only member of the group that falls behind.</summary>
    public Task AnalyzeAsync(CancellationToken stopping)
    {
        var options = Member("demo-analytics", "analytics-1");
        return ConsumeAsync(options with { MaxPollRecords = AnalyticsRecordsPerSecond, MaxPartitionFetchBytes = AnalyticsFetchBytes }, [PageViews], stopping);
    }

    /// <summary>A member of the share group that uses its topic as a queue.</summary>
    public async Task SendEmailsAsync(int member, CancellationToken stopping)
    {
        await using var consumer = new KafkaShareConsumer(Member("demo-mailers", $"mailer-{member}"));
        consumer.Subscribe([Emails]);
        using var timer = new PeriodicTimer(OneSecond);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            foreach (var record in await consumer.PollAsync(OneSecond, stopping))
                consumer.Acknowledge(record, AcknowledgeType.Accept);
            await consumer.CommitAsync();
        }
    }

    private static async Task ConsumeAsync(ConsumerOptions options, string[] topics, CancellationToken stopping)
    {
        await using var consumer = new KafkaConsumer(options with { AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Subscribe(topics);
        using var timer = new PeriodicTimer(OneSecond);
        while (await timer.WaitForNextTickAsync(stopping))
        {
            await consumer.PollAsync(OneSecond, stopping);
            await consumer.CommitAsync(stopping);
        }
    }

    private ConsumerOptions Member(string groupId, string clientId) =>
        new() { BootstrapServers = bootstrapServers, Security = security, GroupId = groupId, ClientId = clientId };
}
