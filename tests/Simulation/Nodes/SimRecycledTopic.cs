using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Cluster.Metadata;

namespace Platform.Simulation.Nodes;

/// <summary>
/// One of the topics that take turns at the name <see cref="Name"/>, through all its deletions and names. While it has that name, a client
/// writes to it and commits offsets for it. Every record and offset is tagged with the topic's number.
/// </summary>
internal sealed class SimRecycledTopic(NodeCluster cluster, Uuid originalId, int number)
{
    public const string Name = "recycled";
    public const string Group = "keepers";
    private const long TagUnit = 1_000_000;

    private readonly Random _random = SimRandom.Stream(cluster.Seed, $"recycled topic {number}");
    private readonly List<(int Partition, long Offset, long Value)> _acknowledged = [];
    // The known results of transactions, by the value of their records.
    private readonly Dictionary<long, bool> _isCommitted = [];
    private long _lastValue = number * TagUnit;
    private long _committedOffset = -1;

    public Uuid OriginalId => originalId;

    /// <summary>True once a purge was requested, after which the topic may be gone.</summary>
    public bool MayBePurged { get; set; }

    /// <summary>The name under which the invariants follow a topic, whatever name it has.</summary>
    public static TopicPartition KeyOf(Uuid originalId, int partition) => new($"{Name}:{originalId}", partition);

    /// <summary>Writes until the client is killed or fails.</summary>
    public async Task WriteAsync(SimClient client, Uuid topicId)
    {
        var isTransactional = _random.Chance(0.5);
        try
        {
            var producer = new KafkaProducer(client.Producer(isTransactional ? Name : null));
            var admin = new AdminClient(client.Admin());
            if (isTransactional)
                await producer.InitTransactionsAsync();
            while (true)
            {
                await (isTransactional ? SendTransactionAsync(client, producer, ++_lastValue) : SendAsync(producer, ++_lastValue));
                if (_random.Chance(0.2))
                    await CommitOffsetAsync(admin, topicId, _lastValue);
                await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Next(20)), client.Process);
            }
        }
        catch (KafkaException)
        {
            return;
        }
    }

    /// <summary>Checks the topic's records and its committed offset. The cluster has settled.</summary>
    public void Audit(TopicImage topic, long groupOffset)
    {
        if (groupOffset < _committedOffset || (groupOffset >= 0 && groupOffset / TagUnit != number))
            Fail("group offsets follow their topic", $"{groupOffset} instead of {_committedOffset}");
        foreach (var partition in Enumerable.Range(0, topic.Partitions.Count))
        {
            var values = cluster.Invariants.Of(KeyOf(originalId, partition)).Values;
            foreach (var value in values.Values.Where(value => value / TagUnit != number))
                Fail("no record of another topic appears", $"partition {partition} has {value}");
            var name = new TopicPartition(topic.Name, partition);
            var log = cluster.LeaderOf(name)!.Node!.Logs.Get(name)!;
            var aborted = log.AbortedTransactions(0, log.LogEndOffset);
            foreach (var (_, offset, value) in _acknowledged.Where(record => record.Partition == partition))
            {
                if (values.GetValueOrDefault(offset, -1) != value || offset >= log.HighWatermark)
                    Fail("acknowledged records stay", $"partition {partition} lacks {value} at offset {offset}");
                var isAborted = aborted.Any(transaction => transaction.FirstOffset <= offset && offset <= transaction.LastOffset);
                if (_isCommitted.TryGetValue(value, out var isCommitted) && isCommitted == isAborted)
                    Fail("transactions keep their result", $"{value} at offset {offset} of partition {partition}; committed: {isCommitted}");
            }
        }
    }

    private async Task SendAsync(KafkaProducer producer, long value)
    {
        var partition = _random.Next(NodeCluster.Partitions);
        var sent = await producer.SendAsync(new ProducerRecord(Name, BitConverter.GetBytes(value)) { Partition = partition });
        _acknowledged.Add((partition, sent.Offset, value));
        var log = cluster.Invariants.Of(KeyOf(originalId, partition));
        log.LastAcknowledged = Math.Max(log.LastAcknowledged, sent.Offset);
    }

    // The pause makes it likely that a deletion meets an open transaction.
    private async Task SendTransactionAsync(SimClient client, KafkaProducer producer, long value)
    {
        var isCommitted = _random.Chance(0.7);
        producer.BeginTransaction();
        await SendAsync(producer, value);
        await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Next(200)), client.Process);
        await (isCommitted ? producer.CommitTransactionAsync() : producer.AbortTransactionAsync());
        _isCommitted[value] = isCommitted;
    }

    // By id: a coordinator with old metadata would take a commit by name for one of the topic that had the name before.
    private async Task CommitOffsetAsync(AdminClient admin, Uuid topicId, long offset)
    {
        var request = new OffsetCommitRequest
        {
            GroupId = Group,
            Topics = [new() { TopicId = topicId, Partitions = [new() { PartitionIndex = 0, CommittedOffset = offset }] }],
        };
        var coordinator = cluster.Image.Topics.Find(new TopicPartition(InternalTopics.ConsumerOffsets, 0))!.Leader;
        if (coordinator < 0)
            return;
        var response = await admin.Cluster.SendAsync(request, Destination.Node(coordinator), default, CancellationToken.None);
        if (response.Topics[0].Partitions[0].ErrorCode == ErrorCode.None)
            _committedOffset = offset;
    }

    private void Fail(string invariant, string what) => cluster.Invariants.Fail(invariant, $"topic {number} ({originalId}): {what}");
}
