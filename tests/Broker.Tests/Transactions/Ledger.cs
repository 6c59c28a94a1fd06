using System.Text;
using Platform.Client.Consuming;
using Platform.Client.Producing;

namespace Platform.Broker.Tests.Transactions;

/// <summary>A topic of three partitions and the producer <c>t</c>, whose every transaction writes to all of them.</summary>
internal static class Ledger
{
    public const string Topic = "ledger";

    public static async Task CommitAsync(KafkaProducer producer, int round)
    {
        producer.BeginTransaction();
        await SendAsync(producer, round);
        await producer.CommitTransactionAsync();
    }

    public static async Task CreateAsync(
        TestCluster cluster, short replicas, Dictionary<string, string?>? configs = null)
    {
        await using var admin = cluster.Admin();
        await admin.CreateTopicsAsync([new NewTopic(Topic, 3, replicas) { Configs = configs ?? [] }]).ThrowIfAnyFailed();
    }

    public static KafkaProducer Transactional(TestCluster cluster) => new(Options(cluster));

    public static ProducerOptions Options(TestCluster cluster) =>
        new() { BootstrapServers = cluster.BootstrapServers, TransactionalId = "t" };

    public static async Task SendAsync(KafkaProducer producer, int round)
    {
        for (var partition = 0; partition < 3; partition++)
            await producer.PostAsync(
                new ProducerRecord(Topic, Encoding.UTF8.GetBytes($"{round}")) { Partition = partition }, callback: null);
    }

    /// <summary>What a consumer sees up to the end of what is committed, sorted.</summary>
    public static async Task<List<string>> ReadCommittedAsync(TestCluster cluster)
    {
        await using var admin = cluster.Admin();
        // A commit is final when it is answered; its markers may still be on their way to other brokers.
        await Eventually.TrueAsync(async () =>
            !(await admin.DescribeTransactionAsync("t")).State.StartsWith("Prepare", StringComparison.Ordinal));
        var partitions = Enumerable.Range(0, 3).Select(partition => new TopicPartition(Topic, partition)).ToList();
        var ends = await admin.ListOffsetsAsync(
            partitions.ToDictionary(partition => partition, _ => OffsetSpec.Latest), readCommitted: true);
        await using var consumer = new KafkaConsumer(new ConsumerOptions
        {
            BootstrapServers = cluster.BootstrapServers,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        consumer.Assign(partitions);
        consumer.SeekToBeginning(partitions);
        var values = new List<string>();
        while (partitions.Exists(partition => (consumer.Position(partition) ?? 0) < ends[partition].Offset))
            foreach (var record in await consumer.PollAsync(TimeSpan.FromMilliseconds(200)))
                values.Add(Encoding.UTF8.GetString(record.Value!.Value.Span));
        values.Sort(StringComparer.Ordinal);
        return values;
    }
}
