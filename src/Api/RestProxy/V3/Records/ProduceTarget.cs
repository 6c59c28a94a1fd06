using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.Serialization;
using Platform.Client.Metadata;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.V3.Records;

/// <summary>The topic of a v3 produce request, and the steps that take a parsed record there.</summary>
internal sealed class ProduceTarget(
    HttpContext context, RecordProducer producer, SchemaSerializer serializer, TopicMetadata topic)
{
    private readonly TraceHeaders _trace = TraceHeaders.Of(context);
    private IRecordSender? _sender;

    public string Topic => topic.Name;

    public IRecordSender Sender => _sender ??= KeyedSender.For(context, producer, topic);

    /// <summary>Encodes the key and the value that have a schema, in the JSON form of the schema's format.</summary>
    public ValueTask<ParsedRecord> ResolveAsync(ParsedRecord record) =>
        record.EncodeAsync(serializer, Topic, isTyped: false, context.RequestAborted);

    /// <exception cref="ProblemException">40402 if the record names a partition that does not exist.</exception>
    public async ValueTask<ProducerRecord> ToRecordAsync(ParsedRecord record)
    {
        if (record.Partition is { } partition && topic.Partition(partition) is null
            && (await RecordEndpoints.TopicAsync(producer, Topic, partition, context.RequestAborted)).Partition(partition) is null)
            throw new ProblemException(40402, $"Partition {partition} of topic {Topic} not found.");
        return _trace.AddTo(new ProducerRecord(Topic, record.Value?.Bytes, record.Key?.Bytes)
        {
            Partition = record.Partition,
            Timestamp = record.TimestampMs,
            Headers = record.Headers,
        });
    }

    /// <summary>Returns when the record's memory may be reused. The inner task has its result.</summary>
    public async ValueTask<ValueTask<RecordMetadata>> SendAsync(ProducerRecord record)
    {
        var sent = Sender.SendAsync(record, out var accepted, context.RequestAborted);
        await accepted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        return sent;
    }
}
