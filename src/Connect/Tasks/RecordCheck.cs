using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Connect.Tasks;

/// <summary>
/// Finds the source records that their topic would reject, before they are sent. A broker rejects a whole batch or
/// transaction, so its response comes too late to skip only the bad record.
/// </summary>
internal sealed class RecordCheck(KafkaProducer producer, ProducerOptions options, TopicLimitCache topics)
{
    private const int MaxAgeMs = 30_000;

    /// <summary>A record is skipped only by limits this recent, because an operator may have raised them.</summary>
    private const int MaxAgeToRejectMs = 1_000;

    private static readonly TimeSpan Backoff = TimeSpan.FromSeconds(1);

    /// <summary>The bytes since the last flush for the topics whose limit is below <c>batch.size</c>.</summary>
    private long _unflushedBytes;

    /// <exception cref="DataException">The topic would reject the record.</exception>
    public async ValueTask CheckAsync(ProducerRecord record, CancellationToken cancellation)
    {
        var size = RecordAccumulator.SizeOf(record) + RecordBatchHeader.Size;
        var limits = await LimitsOfAsync(record.Topic, MaxAgeMs, cancellation);
        if (ProblemOf(record, size, limits) is not null)
        {
            limits = await LimitsOfAsync(record.Topic, MaxAgeToRejectMs, cancellation);
            if (ProblemOf(record, size, limits) is { } problem)
                throw new DataException(problem);
        }
        if (limits.MaxBatchBytes >= options.BatchSize)
            return;
        _unflushedBytes += size;
        if (_unflushedBytes <= limits.MaxBatchBytes)
            return;
        await producer.FlushAsync(cancellation);
        _unflushedBytes = size;
    }

    private string? ProblemOf(in ProducerRecord record, int estimatedSize, TopicLimits limits)
    {
        if (limits.RequiresKey && record.Key is null)
            return $"The record has no key, which the compacted topic '{record.Topic}' requires.";
        if (estimatedSize > limits.MaxBatchBytes && ExactSizeOf(record) is var size && size > limits.MaxBatchBytes)
        {
            return $"The record has {size} bytes, but max.message.bytes of the topic '{record.Topic}' is "
                + $"{limits.MaxBatchBytes}. Raise that config.";
        }
        if (record.Timestamp is not { } timestamp)
            return null;
        return limits.CheckTimestamp(timestamp, options.TimeProvider.GetUtcNow().ToUnixTimeMilliseconds());
    }

    private int ExactSizeOf(in ProducerRecord record)
    {
        using var batch = new RecordBatchBuilder
        {
            Compression = options.CompressionType,
            CompressionLevel = options.CompressionLevel,
        };
        batch.Append(0, record.Key, record.Value, record.Headers.Span);
        return batch.Build().Length;
    }

    // Without the DescribeConfigs permission there are no limits, and the broker's rejection fails the task.
    private async ValueTask<TopicLimits> LimitsOfAsync(string topic, int maxAgeMs, CancellationToken cancellation)
    {
        if (topics.Known(topic, maxAgeMs) is { } known)
            return known;
        // The producer's lookup creates a missing topic, if the brokers allow that.
        _ = producer.KnownTopic(topic) ?? await producer.TopicAsync(topic, cancellation);
        while (true)
        {
            try
            {
                return await topics.ReadAsync(topic, cancellation);
            }
            catch (KafkaException error) when (error.IsRetriable)
            {
                // The producer waits for an outage too. A restart would repeat the records since the last commit.
                await Task.Delay(Backoff, options.TimeProvider, cancellation);
            }
        }
    }
}
