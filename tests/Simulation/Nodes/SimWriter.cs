using Platform.Client;
using Platform.Client.Producing;

namespace Platform.Simulation.Nodes;

/// <summary>An idempotent producer that sends one number after the other, and notes which were acknowledged. Numbers of a
/// compacted topic have keys, some of which come seldom.</summary>
internal sealed class SimWriter
{
    private const int Keys = 40;
    private readonly NodeCluster _cluster;
    private readonly SimClient _client;
    private readonly Random _random;
    private readonly string _topic;
    private readonly int _partitions;
    private readonly List<(TopicPartition Partition, long Offset, long Value)> _acknowledged = [];
    private long _last;
    private int _underWay;
    private bool _isStopping;

    public SimWriter(NodeCluster cluster, string topic, int partitions = NodeCluster.Partitions)
    {
        (_cluster, _topic, _partitions, _client) = (cluster, topic, partitions, cluster.NewClient());
        _random = SimRandom.Stream(cluster.Seed, $"writer to {topic}");
        _client.Process.Run(() => _ = RunAsync());
    }

    public IReadOnlyList<(TopicPartition Partition, long Offset, long Value)> Acknowledged => _acknowledged;

    public bool IsIdle => _isStopping && _underWay == 0;

    public void Stop() => _isStopping = true;

    private async Task RunAsync()
    {
        var producer = new KafkaProducer(_client.Producer());
        while (!_isStopping)
        {
            _ = SendAsync(producer, ++_last, _random.Next(_partitions));
            await Task.Delay(TimeSpan.FromMilliseconds(1 + _random.Next(40)), _client.Process);
        }
    }

    private async Task SendAsync(KafkaProducer producer, long value, int partition)
    {
        _underWay++;
        try
        {
            var sent = await producer.SendAsync(
                new ProducerRecord(_topic, BitConverter.GetBytes(value)) { Partition = partition, Key = NewKey() });
            _acknowledged.Add((sent.TopicPartition, sent.Offset, value));
            var log = _cluster.Invariants.Of(sent.TopicPartition);
            log.LastAcknowledged = Math.Max(log.LastAcknowledged, sent.Offset);
        }
        catch (KafkaException)
        {
            // Whether it is there is open: its time was over.
        }
        _underWay--;
    }

    private ReadOnlyMemory<byte>? NewKey() =>
        NodeCluster.IsCompacted(_topic) ? BitConverter.GetBytes(_random.Next(1 + _random.Next(Keys))) : null;

    /// <summary>Everything acknowledged is where the producer was told, and numbers of a partition only grow.</summary>
    public void Audit()
    {
        foreach (var (partition, offset, value) in _acknowledged)
            if (_cluster.Invariants.Of(partition).Values.GetValueOrDefault(offset, -1) is var found && found != value)
                _cluster.Fail($"[acknowledged records stay] {partition} has {found} at offset {offset}, where {value} was acknowledged");
        foreach (var partition in NodeCluster.Numbered(_topic, _partitions))
        {
            var values = _cluster.Invariants.Of(partition).Values.OrderBy(record => record.Key).Select(record => record.Value).ToList();
            for (var i = 1; i < values.Count; i++)
                if (values[i] <= values[i - 1])
                    _cluster.Fail($"[idempotent producers keep their order] {partition}: {values[i]} after {values[i - 1]}");
        }
    }
}
