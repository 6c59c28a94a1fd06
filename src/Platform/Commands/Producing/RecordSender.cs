using Platform.Client;
using Platform.Client.Producing;

namespace Platform.Commands.Producing;

/// <summary>Sends the records of `produce`. It connects when the first record arrives.</summary>
internal sealed class RecordSender(ProducerOptions options, Deliveries deliveries) : IAsyncDisposable
{
    private readonly DeliveryCallback _callback = deliveries.OnDelivered;
    private KafkaProducer? _producer;
    private TopicLimits? _limits;
    private int _partitionCount;

    /// <summary>Hands a record to the producer. <see cref="Deliveries"/> receives the result.</summary>
    /// <exception cref="CommandException">The record's partition does not exist.</exception>
    public async ValueTask SendAsync(ProducerRecord record, long line, CancellationToken cancellation)
    {
        try
        {
            _limits ??= await TopicLimits.ReadAsync(options, record.Topic, cancellation);
            _producer ??= new KafkaProducer(OptionsFor(_limits));
            if (_partitionCount == 0)
                _partitionCount = (await _producer.TopicAsync(record.Topic, cancellation)).Partitions.Count;
            if (record.Partition >= _partitionCount)
                throw InputError.At(line, $"{record.Topic} has partitions 0 to {_partitionCount - 1}, not {record.Partition}. "
                    + "Add partitions, or use --repartition to assign records by key");
            // A broker rejects whole batches. A doubtful record goes alone, so that the error names its line and no later line is written.
            var goesAlone = _limits.MayReject(record);
            if (goesAlone)
                await FlushAsync();
            if (!deliveries.HasFailed)
                await _producer.PostAsync(record, _callback, line, cancellation);
            if (goesAlone)
                await FlushAsync();
        }
        catch (KafkaException error)
        {
            deliveries.OnDelivered(default, error, line);
        }
    }

    /// <summary>Waits for the result of every record.</summary>
    public Task FlushAsync() => _producer?.FlushAsync(CancellationToken.None) ?? Task.CompletedTask;

    public ValueTask DisposeAsync() => _producer?.DisposeAsync() ?? ValueTask.CompletedTask;

    private ProducerOptions OptionsFor(TopicLimits limits)
    {
        // The producer overestimates the size of a record, and must still accept every record that the topic can hold.
        const int SizeEstimateMargin = 4096;
        var maxRequestSize = (int)Math.Clamp(limits.MaxBatchBytes + SizeEstimateMargin, options.MaxRequestSize, LineReader.MaxLineBytes + SizeEstimateMargin);
        return options with
        {
            MaxRequestSize = maxRequestSize,
            BufferMemory = Math.Max(options.BufferMemory, maxRequestSize + SizeEstimateMargin),
            BatchSize = (int)Math.Clamp(limits.MaxBatchBytes, 1, options.BatchSize),
        };
    }
}
