using System.IO.Hashing;
using Platform.Client;
using Platform.Client.Network;
using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Sql.Catalog;
using Platform.Sql.Planning.Topologies;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>
/// Compares the oldest keys of a topic with their partitions. Kafka does not record when partitions were added, but
/// the records from before that time are at the start of the logs.
/// </summary>
internal sealed class KeySample
{
    private const int MaxBytes = 16 << 20;

    /// <summary>Limits the number of small records.</summary>
    private const int BytesPerRecord = 64;

    private readonly int _windowBytes;

    /// <summary>The default partitioners of the Java client and of librdkafka.</summary>
    private readonly Partitioner[] _partitioners;

    private long _bytes;

    private KeySample(SourceDefinition source, int partitions)
    {
        _windowBytes = KeyedRows.BinaryKeys(source.Window).WindowBytes;
        _partitioners =
        [
            new(partitions, Murmur2.Partition),
            new(partitions, static (key, count) => (int)(Crc32.HashToUInt32(key) % (uint)count)),
        ];
    }

    private delegate int PartitionOfKey(ReadOnlySpan<byte> key, int partitions);

    /// <summary>Whether no default partitioner puts all keys where they are.</summary>
    public bool HasMisplacedKeys => _partitioners.All(static one => !one.FitsCurrentCount);

    /// <summary>Whether added partitions explain the misplaced keys. A custom partitioner does not fit.</summary>
    public bool ShowsGrowth => HasMisplacedKeys && _partitioners.Any(static one => one.FitsEarlierCounts);

    /// <summary>The snapshot must have all partitions of the source's topic.</summary>
    public static async Task<KeySample> ReadAsync(
        KafkaCluster cluster, SourceDefinition source, TopicSnapshot snapshot, CancellationToken cancellation)
    {
        var sample = new KeySample(source, snapshot.Ranges.Count);
        await using var fetcher = new BatchFetcher(cluster);
        await foreach (var _ in new TopicScan(fetcher, snapshot, sample.Add).RunAsync(cancellation))
        {
            if (sample._bytes >= MaxBytes)
                break;
        }
        return sample;
    }

    private void Add(TopicPartition partition, in Record record)
    {
        _bytes += BytesPerRecord + (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);
        if (record.Key is not { } key || key.Length <= _windowBytes)
            return;
        foreach (var partitioner in _partitioners)
            partitioner.Check(key.Span[..^_windowBytes], partition.Partition);
    }

    private sealed class Partitioner(int partitions, PartitionOfKey partitionOf)
    {
        /// <summary>The count that explained the last misplaced key. It probably explains the next one too.</summary>
        private int _earlierCount = 1;

        public bool FitsCurrentCount { get; private set; } = true;

        /// <summary>Whether each key fits the current or a lower partition count. Their order proves nothing, because
        /// each producer learns of added partitions at another time.</summary>
        public bool FitsEarlierCounts { get; private set; } = true;

        public void Check(ReadOnlySpan<byte> key, int partition)
        {
            if (!FitsEarlierCounts || partitionOf(key, partitions) == partition)
                return;
            FitsCurrentCount = false;
            if (partitionOf(key, _earlierCount) == partition)
                return;
            _earlierCount = partition + 1;
            while (_earlierCount < partitions && partitionOf(key, _earlierCount) != partition)
                _earlierCount++;
            FitsEarlierCounts = _earlierCount < partitions;
        }
    }
}
