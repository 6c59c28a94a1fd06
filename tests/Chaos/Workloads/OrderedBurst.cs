using Confluent.Kafka;
using Platform.Chaos.Nodes;

namespace Platform.Chaos.Workloads;

/// <summary>
/// A librdkafka producer without idempotence sends numbered records as fast as it can. Its partition has one replica,
/// and its timeouts are long, so only the broker's own rejections and disconnects could reorder or repeat them.
/// </summary>
public sealed class OrderedBurst(ChaosCluster cluster, string topic, int partition, Acks acks)
{
    private const int Records = 250;
    private const int TimeoutMs = 300_000;
    private static readonly byte[] Value = new byte[20_000];

    private readonly Confluent.Kafka.TopicPartition _target = new(topic, partition);

    /// <summary>Completes when all records are acknowledged.</summary>
    /// <param name="start">Creating a producer takes time, so all of them wait for this before they send.</param>
    public async Task SendAsync(Task start)
    {
        var config = new ProducerConfig(cluster.ForeignClient())
        {
            EnableIdempotence = false,
            Acks = acks,
            RequestTimeoutMs = TimeoutMs,
            SocketTimeoutMs = TimeoutMs,
        };
        using var producer = new ProducerBuilder<int, byte[]>(config).SetLogHandler(static (_, _) => { }).Build();
        await start;
        var messages = Enumerable.Range(0, Records).Select(key =>
            new Message<int, byte[]> { Key = key, Value = Value });
        await Task.WhenAll(messages.Select(message => producer.ProduceAsync(_target, message)));
    }

    /// <summary>Reads the partition. Returns null if each record is stored once and in order.</summary>
    public string? FindViolation()
    {
        var config = new ConsumerConfig(cluster.ForeignClient())
        {
            GroupId = topic,
            EnableAutoCommit = false,
            EnablePartitionEof = true,
            FetchWaitMaxMs = 10,
        };
        using var consumer = new ConsumerBuilder<int, Ignore>(config).SetLogHandler(static (_, _) => { }).Build();
        consumer.Assign(new TopicPartitionOffset(_target, 0));
        for (var offset = 0; ; offset++)
        {
            var read = consumer.Consume(TimeoutMs) ?? throw new TimeoutException($"{_target} could not be read");
            if (read.IsPartitionEOF)
                return offset == Records ? null : $"{_target} has {offset} of {Records} records (acks={acks})";
            if (read.Message.Key != offset)
                return $"{_target} has record {read.Message.Key} at offset {offset} (acks={acks})";
        }
    }
}
