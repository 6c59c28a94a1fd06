using System.Text;
using Platform.Client;
using Platform.Client.Producing;
using Platform.Protocol.Records;
using Platform.Streams.Runtime;

namespace Platform.Sql.Engine;

/// <summary>Writes a tombstone for each key of a table's topic, so that its consumers delete their rows too.</summary>
internal sealed class TableClearer(ClientOptions client, string topic)
{
    /// <summary>A forgotten key only gets a second tombstone.</summary>
    private const int MaxRememberedBytes = 16 << 20;

    private const int EntryBytes = 64;

    private readonly HashSet<(int Partition, string Key)> _deleted = [];
    private readonly List<ProducerRecord> _tombstones = [];
    private long _rememberedBytes;
    private volatile KafkaException? _failure;

    /// <summary>No query may write to the topic meanwhile.</summary>
    public async Task RunAsync(CancellationToken cancellation)
    {
        await using var fetcher = new BatchFetcher(client);
        await using var producer = new KafkaProducer(ProducerOptions.From(client));
        var snapshot = await TopicSnapshot.TakeAsync(fetcher.Admin, topic, cancellation);
        // Committed rows can follow the open transaction of a killed server.
        var logs = await LogRange.ReadAsync(fetcher.Admin, snapshot.Ranges.Keys, cancellation);
        await foreach (var _ in new TopicScan(fetcher, new(topic, logs), Add).RunAsync(cancellation))
        {
            foreach (var tombstone in _tombstones)
                await producer.PostAsync(tombstone, OnDelivery, null, cancellation);
            _tombstones.Clear();
        }
        await producer.FlushAsync(cancellation);
        if (_failure is { } failure)
            throw failure;
    }

    private void Add(TopicPartition partition, in Record record)
    {
        if (record is not { Key: { } key, Value: not null })
            return;
        if (!_deleted.Add((partition.Partition, Encoding.Latin1.GetString(key.Span))))
            return;
        _tombstones.Add(new ProducerRecord(topic, null, key.ToArray()) { Partition = partition.Partition });
        _rememberedBytes += EntryBytes + (sizeof(char) * key.Length);
        if (_rememberedBytes < MaxRememberedBytes)
            return;
        _deleted.Clear();
        _rememberedBytes = 0;
    }

    private void OnDelivery(in RecordMetadata metadata, KafkaException? error, object? state)
    {
        if (error is not null)
            _failure = error;
    }
}
