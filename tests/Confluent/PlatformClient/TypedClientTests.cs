namespace Platform.ConfluentClient;

using System.Collections.Concurrent;
using System.Text.RegularExpressions;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Hosting;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Hosting;
using Platform.Client.Producing;
using Platform.Serialization.Registry;
using Platform.Serialization.Serializers;

/// <summary>The parts of the typed client that need real coordinators.</summary>
[Collection(PlatformCollection.Name), Trait("Suite", "Slow")]
public sealed class TypedClientTests(PlatformFixture platform) : IDisposable
{
    private readonly CancellationTokenSource _timeout = new(PlatformFixture.Limit);

    private KafkaProperties Properties => new(new Dictionary<string, string>
    {
        ["bootstrap.servers"] = platform.Process.BootstrapServers,
        ["schema.registry.url"] = platform.Process.Registry.ToString(),
        ["group.id"] = platform.NewName("group"),
        ["auto.offset.reset"] = "earliest",
        ["isolation.level"] = "read_committed",
        ["heartbeat.interval.ms"] = "50",
    });

    public void Dispose() => _timeout.Dispose();

    [Fact]
    public async Task A_commit_includes_records_that_still_wait_for_their_schema()
    {
        var topic = await platform.NewTopicAsync();
        using var registry = new SchemaRegistryClient(Properties.ToRegistryOptions());
        var serde = RegistrySerdes.Avro<long>(registry);
        await using var producer = new KafkaProducer<string?, long>(Properties.ToProducerOptions() with { TransactionalId = topic }, null, serde);
        await producer.Inner.InitTransactionsAsync();

        producer.Inner.BeginTransaction();
        var sends = Enumerable.Range(0, 100).Select(number => producer.SendAsync(topic, null, number).AsTask()).ToList();
        await producer.Inner.CommitTransactionAsync();

        await Task.WhenAll(sends);
        await using var consumer = new KafkaConsumer<string?, long>(Properties.ToConsumerOptions(), null, serde);
        consumer.Assign([new(topic, 0)]);
        Assert.Equal(Enumerable.Range(0, 100), await consumer.ConsumeAsync().Take(100).Select(record => (int)record.Value).ToListAsync(_timeout.Token));
    }

    [Fact]
    public async Task A_pattern_finds_a_new_topic_with_the_consumer_group_protocol()
    {
        var prefix = platform.NewName("events");
        await using var consumer = new KafkaConsumer<string?, string>(
            Properties.ToConsumerOptions() with { GroupProtocol = GroupProtocol.Consumer, MetadataMaxAgeMs = 50, RetryBackoffMaxMs = 50 });
        consumer.Subscribe(new Regex($@"{prefix}\..+|__.*"));
        Assert.Empty(await consumer.PollAsync(TimeSpan.FromMilliseconds(50)));

        await platform.WriteAsync($"{prefix}.eu", "found");

        Assert.Equal("found", (await consumer.ConsumeAsync().FirstAsync(_timeout.Token)).Value);
        Assert.Equal([$"{prefix}.eu"], consumer.Inner.Subscription);
    }

    [Fact]
    public async Task Hosted_consumers_hand_partitions_over_without_loss_or_duplicates()
    {
        const int Records = 200;
        var topic = await platform.NewTopicAsync(partitions: 4);
        var properties = Properties;
        var handled = new ConcurrentQueue<int>();
        using var first = NewHost(properties, topic, handled);
        using var second = NewHost(properties, topic, handled);
        var producer = first.Services.GetRequiredService<KafkaProducer<int, int>>();
        await Task.WhenAll(Enumerable.Range(0, Records).Select(number => producer.SendAsync(topic, number, number).AsTask()));

        await first.StartAsync();
        await Eventually.TrueAsync(() => !handled.IsEmpty);
        await second.StartAsync();
        await Eventually.TrueAsync(() => handled.Count >= Records / 2);
        await first.StopAsync();
        await Eventually.TrueAsync(() => handled.Distinct().Count() == Records);
        await second.StopAsync();

        Assert.Equal(Enumerable.Range(0, Records), handled.Order());
        Assert.Equal(4, (await second.Services.GetRequiredService<AdminClient>().DescribeTopicAsync(topic)).Partitions.Count);
    }

    private static IHost NewHost(KafkaProperties properties, string topic, ConcurrentQueue<int> handled)
    {
        var builder = Host.CreateEmptyApplicationBuilder(null);
        builder.Services.AddSingleton(handled).AddKafka(properties).AddAdminClient().AddProducer<int, int>()
            .AddConsumer<int, int, SlowHandler>(new() { Topics = [topic] });
        return builder.Build();
    }

    // Slow enough that the rebalances happen while records are being handled.
    private sealed class SlowHandler(ConcurrentQueue<int> handled) : IRecordHandler<int, int>
    {
        public async Task HandleAsync(ConsumeResult<int, int> record, CancellationToken cancellation)
        {
            await Task.Delay(3, cancellation);
            handled.Enqueue(record.Value);
        }
    }
}
