using Platform.Client.Producing;
using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Records.Writing;

/// <summary>Writes what a person typed: all of it or nothing.</summary>
internal sealed class RecordWriter(ClientOptions client, ContentEncoder encoder, IRecordSource source) : IAsyncDisposable
{
    /// <summary>Records that are written together at most.</summary>
    public const int MaxRecords = 10_000;

    // Whether a record is too large is the topic's affair.
    private const int MaxRecordBytes = 128 * 1024 * 1024;

    /// <summary>A person waits for the answer.</summary>
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(10);

    private readonly SemaphoreSlim _oneTransaction = new(1);
    private readonly Lazy<KafkaProducer> _single = new(() => new KafkaProducer(Options(client)));
    private KafkaProducer? _several;

    /// <summary>Writes records. Several are one transaction, so that consumers of committed records see all or none.</summary>
    /// <returns>Where they are, in their order.</returns>
    /// <exception cref="DraftException">One of them cannot be written as it was typed; none was written.</exception>
    /// <exception cref="KafkaException">The cluster refused them. When <see cref="KafkaException.IsOutcomeUnknown"/>, they may be there all
    /// the same.</exception>
    public async Task<IReadOnlyList<RecordMetadata>> WriteAsync(
        string topic, IReadOnlyList<RecordDraft> drafts, CancellationToken cancellation = default)
    {
        if (drafts.Count is 0 or > MaxRecords)
            throw new DraftException($"value: enter between 1 and {MaxRecords} lines, not {drafts.Count}");
        var records = new List<ProducerRecord>(drafts.Count);
        foreach (var draft in drafts)
            records.Add(await EncodeAsync(topic, draft, cancellation));
        return records is [var single] ? [await _single.Value.SendAsync(single, cancellation)] : await WriteAllAsync(records, cancellation);
    }

    /// <summary>Writes a record that is there again: the same bytes and headers, in the same partition, with the time of now.</summary>
    /// <exception cref="DraftException">The record is not there any more.</exception>
    /// <exception cref="KafkaException">The cluster refused it.</exception>
    public async Task<RecordMetadata> WriteAgainAsync(string topic, int partition, long offset, CancellationToken cancellation = default)
    {
        using var data = await source.FetchAsync(topic, [new FetchFrom(partition, offset, IsStable: false)], maxBytes: 1, cancellation);
        KafkaException.ThrowIfError(data.Partitions[0].Error, $"reading {topic}-{partition}");
        var copy = Find(data.Partitions[0].Records, offset)
            ?? throw new DraftException($"Offset {offset} of partition {partition} no longer exists.");
        return await _single.Value.SendAsync(copy with { Topic = topic, Partition = partition }, cancellation);
    }

    public async ValueTask DisposeAsync()
    {
        if (_single.IsValueCreated)
            await _single.Value.CloseAsync(TimeSpan.Zero);
        if (_several is not null)
            await _several.CloseAsync(TimeSpan.Zero);
        _oneTransaction.Dispose();
    }

    private static ProducerOptions Options(ClientOptions client) => ProducerOptions.From(client) with
    {
        ClientId = "platform-console",
        LingerMs = 0,
        MaxRequestSize = MaxRecordBytes,
        BufferMemory = MaxRecordBytes,
        RequestTimeoutMs = (int)Patience.TotalMilliseconds,
        DeliveryTimeoutMs = (int)Patience.TotalMilliseconds,
        MaxBlockMs = (int)Patience.TotalMilliseconds,
    };

    private async Task<ProducerRecord> EncodeAsync(string topic, RecordDraft draft, CancellationToken cancellation)
    {
        var prefix = draft.Place is null ? "" : $"{draft.Place}: ";
        var key = await encoder.EncodeAsync($"{prefix}key", draft.Key, cancellation);
        var value = await encoder.EncodeAsync($"{prefix}value", draft.Value, cancellation);
        return new ProducerRecord(topic, value, key)
        {
            Partition = draft.Partition,
            Timestamp = draft.TimestampMs,
            Headers = draft.Headers.ToArray(),
        };
    }

    private async Task<IReadOnlyList<RecordMetadata>> WriteAllAsync(List<ProducerRecord> records, CancellationToken cancellation)
    {
        await _oneTransaction.WaitAsync(cancellation);
        try
        {
            var producer = _several ??= await BeginAsync(cancellation);
            producer.BeginTransaction();
            var written = records.Select(record => producer.SendAsync(record, cancellation).AsTask()).ToList();
            await Task.WhenAll(written);
            await producer.CommitTransactionAsync(cancellation);
            return [.. written.Select(static one => one.Result)];
        }
        catch
        {
            await GiveUpAsync();
            throw;
        }
        finally
        {
            _oneTransaction.Release();
        }
    }

    private async Task<KafkaProducer> BeginAsync(CancellationToken cancellation)
    {
        var producer = new KafkaProducer(Options(client) with { TransactionalId = $"platform-console-{Guid.NewGuid():N}" });
        try
        {
            await producer.InitTransactionsAsync(cancellation);
            return producer;
        }
        catch
        {
            await producer.CloseAsync(TimeSpan.Zero);
            throw;
        }
    }

    // The next ones get a producer of their own, and so does the abort a limit.
    private async Task GiveUpAsync()
    {
        if (_several is not { } failed)
            return;
        _several = null;
        using var patience = new CancellationTokenSource(Patience);
        try
        {
            await failed.AbortTransactionAsync(patience.Token);
        }
        catch (Exception error) when (error is KafkaException or InvalidOperationException or OperationCanceledException)
        {
            // The coordinator aborts it when its time is up.
        }
        await failed.CloseAsync(TimeSpan.Zero);
    }

    private static ProducerRecord? Find(ReadOnlyMemory<byte> records, long offset)
    {
        foreach (var batch in RecordBatches.In(records))
        {
            if (batch.Header.IsControl)
                continue;
            foreach (var record in batch.Records(2 * MaxRecordBytes))
            {
                if (record.Offset == offset)
                    return Copy(record);
            }
        }
        return null;
    }

    private static ProducerRecord Copy(Record record) => new("", record.Value?.ToArray(), record.Key?.ToArray())
    {
        Headers = record.Headers.ToArray().Select(static header => new RecordHeader(header.Key, header.Value?.ToArray())).ToArray(),
    };
}
