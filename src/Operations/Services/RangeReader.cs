using System.Runtime.CompilerServices;
using Platform.Client.Consuming;

namespace Platform.Operations.Services;

/// <summary>Reads ranges of committed records, and fetches nothing in between. Only one task may use it.</summary>
internal sealed class RangeReader(ClientOptions client) : IAsyncDisposable
{
    private static readonly TimeSpan PollTimeout = TimeSpan.FromMilliseconds(100);

    private KafkaConsumer? _consumer;

    /// <summary>Each record is valid until the next one is requested. Deleted offsets are skipped.</summary>
    /// <exception cref="KafkaException">The partition is denied or unavailable.</exception>
    public async IAsyncEnumerable<ConsumeResult> ReadAsync(TopicPartition partition, long start, long end,
        [EnumeratorCancellation] CancellationToken cancellation)
    {
        if (start >= end)
            yield break;
        var consumer = _consumer ??= new KafkaConsumer(ConsumerOptions.From(client) with
        {
            AutoOffsetReset = AutoOffsetReset.Earliest,
            AllowAutoCreateTopics = false,
            IsolationLevel = IsolationLevel.ReadCommitted,
        });
        consumer.Assign([partition]);
        try
        {
            consumer.Seek(partition, start);
            var progressMs = client.TimeProvider.SteadyMs();
            for (var position = start; position < end;)
            {
                foreach (var record in await consumer.PollAsync(PollTimeout, cancellation))
                {
                    if (record.Offset >= start && record.Offset < end)
                        yield return record;
                }
                var next = consumer.Position(partition) ?? position;
                if (next != position)
                    progressMs = client.TimeProvider.SteadyMs();
                if (client.TimeProvider.SteadyMs() - progressMs > client.DefaultApiTimeoutMs)
                    throw KafkaException.For(ErrorCode.RequestTimedOut, $"reading {partition}");
                position = next;
            }
        }
        finally
        {
            consumer.Assign([]);
        }
    }

    public ValueTask DisposeAsync() => _consumer?.DisposeAsync() ?? default;
}
