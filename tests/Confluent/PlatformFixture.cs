using System.Collections.Concurrent;
using Confluent.Kafka.Admin;

namespace Platform.ConfluentClient;

/// <summary>All tests of a platform that runs as users run it.</summary>
[CollectionDefinition(Name)]
public sealed class PlatformCollection : ICollectionFixture<PlatformFixture>
{
    /// <summary>What the classes of tests say.</summary>
    public const string Name = "one platform";
}

/// <summary>Tests of groups and transactions mostly wait for librdkafka, so they run beside the others.</summary>
[CollectionDefinition(nameof(CoordinatorCollection))]
public sealed class CoordinatorCollection : ICollectionFixture<PlatformFixture>;

/// <summary>`platform dev` with three brokers, and clients of it.</summary>
public sealed class PlatformFixture : DevFixture
{
    /// <summary>How long anything may take on a busy machine.</summary>
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private int _names;

    /// <summary>An admin client for all.</summary>
    public IAdminClient Admin { get; private set; } = null!;

    protected override int Brokers => 3;

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        Admin = new AdminClientBuilder(Configured(new AdminClientConfig())).Build();
    }

    public override async Task DisposeAsync()
    {
        Admin.Dispose();
        await base.DisposeAsync();
    }

    /// <summary>A name that no other test has.</summary>
    public string NewName(string prefix) => $"{prefix}-{Interlocked.Increment(ref _names)}";

    /// <summary>A new topic.</summary>
    public async Task<string> NewTopicAsync(int partitions = 1, params (string Name, string Value)[] settings)
    {
        var name = NewName("topic");
        await Admin.CreateTopicsAsync([new TopicSpecification
        {
            Name = name,
            NumPartitions = partitions,
            Configs = settings.ToDictionary(setting => setting.Name, setting => setting.Value),
        }]);
        return name;
    }

    /// <summary>A producer of texts.</summary>
    public IProducer<string, string> NewProducer(Action<ProducerConfig>? change = null)
    {
        var config = Configured(new ProducerConfig { LingerMs = 0 });
        change?.Invoke(config);
        return new ProducerBuilder<string, string>(config).Build();
    }

    /// <summary>Writes texts without keys, in order, into partition 0.</summary>
    public async Task WriteAsync(string topic, params string[] values)
    {
        using var producer = NewProducer();
        foreach (var value in values)
            await producer.ProduceAsync(new TopicPartition(topic, 0), new Message<string, string> { Value = value });
    }

    /// <summary>Checks until it holds: any broker may answer, and they learn of a change one after the other.</summary>
    public static Task EventuallyAsync(Func<Task> check) =>
        Eventually.SucceedAsync(check, error => error is KafkaException or Xunit.Sdk.XunitException);

    /// <summary>Settings that lead to this platform.</summary>
    public T Configured<T>(T config) where T : ClientConfig
    {
        config.BootstrapServers = Process.BootstrapServers;
        return config;
    }
}

/// <summary>Tests that read. Their consumers leave their groups in the end: librdkafka may hang for ever when one is disposed that did not.</summary>
public abstract class ConsumingTests(PlatformFixture platform) : IDisposable
{
    // Those that cannot leave are kept from the finalizer, which would wait for them, and end with the process.
    private static readonly ConcurrentBag<IConsumer<string, string>> Stuck = [];

    private readonly List<IConsumer<string, string>> _consumers = [];

    /// <summary>What the tests share.</summary>
    protected PlatformFixture Fixture { get; } = platform;

    public void Dispose()
    {
        foreach (var consumer in _consumers)
            Leave(consumer);
        GC.SuppressFinalize(this);
    }

    /// <summary>A consumer of texts from the beginning, in a group of its own.</summary>
    protected IConsumer<string, string> NewConsumer(
        Action<ConsumerConfig>? change = null, Action<ConsumerBuilder<string, string>>? build = null)
    {
        var config = Fixture.Configured(new ConsumerConfig
        {
            GroupId = Fixture.NewName("group"),
            AutoOffsetReset = AutoOffsetReset.Earliest,
            EnableAutoCommit = false,
            EnablePartitionEof = true,
        });
        change?.Invoke(config);
        var builder = new ConsumerBuilder<string, string>(config);
        build?.Invoke(builder);
        _consumers.Add(builder.Build());
        return _consumers[^1];
    }

    // On a thread of its own: one that was fenced refuses to leave, and one that hangs must not hold up the other tests.
    private static void Leave(IConsumer<string, string> consumer)
    {
        try
        {
            if (!Task.Run(consumer.Close).Wait(PlatformFixture.Limit))
                Stuck.Add(consumer);
        }
        catch (AggregateException error) when (error.InnerException is ObjectDisposedException)
        {
            // It has left before.
        }
        catch (AggregateException error) when (error.InnerException is KafkaException)
        {
            Stuck.Add(consumer);
        }
    }
}

/// <summary>Short ways to read.</summary>
public static class Reading
{
    /// <summary>Values up to the end of the first partition that ends.</summary>
    public static List<string> ValuesToEnd(this IConsumer<string, string> consumer) =>
        [.. consumer.ToEnd().Select(record => record.Message.Value)];

    /// <summary>Records up to the end of the first partition that ends.</summary>
    public static IEnumerable<ConsumeResult<string, string>> ToEnd(this IConsumer<string, string> consumer)
    {
        while (consumer.Next() is { IsPartitionEOF: false } record)
            yield return record;
    }

    /// <summary>The next record or end of a partition.</summary>
    public static ConsumeResult<string, string> Next(this IConsumer<string, string> consumer) =>
        consumer.Consume(PlatformFixture.Limit) ?? throw new TimeoutException("neither a record nor the end of a partition");

    /// <summary>Reads one partition from its beginning.</summary>
    public static void AssignFirst(this IConsumer<string, string> consumer, string topic) =>
        consumer.Assign(new TopicPartitionOffset(topic, 0, Offset.Beginning));

    /// <summary>Polls members of a group in turn, as their loops would, until something is true.</summary>
    public static void PollUntil(Func<bool> reached, params IConsumer<string, string>[] members)
    {
        for (var end = DateTime.UtcNow + PlatformFixture.Limit; !reached();)
        {
            if (DateTime.UtcNow > end)
                throw new TimeoutException("the group did not get there");
            foreach (var member in members)
                member.Consume(TimeSpan.FromMilliseconds(20));
        }
    }
}
