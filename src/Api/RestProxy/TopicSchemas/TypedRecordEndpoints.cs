using System.Buffers;
using Platform.Api.Http;
using Platform.Api.Http.Idempotency;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.Serialization;
using Platform.Client;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>The routes that <c>/openapi/topics.json</c> describes. They have no cluster id, and use the same JSON form for every schema format.</summary>
internal static class TypedRecordEndpoints
{
    public static string PathOf(string topic) => $"/v3/topics/{Uri.EscapeDataString(topic)}/records";

    public static void MapTypedRecords(this RouteGroupBuilder v3)
    {
        var records = v3.MapGroup("/topics/{topicName}/records").ExcludeFromDescription();
        records.MapPost("", ProduceAsync).Takes<ProduceRequest>();
        records.MapGet("", ConsumeAsync).WithMetadata(ConsumeEndpoints.StreamTypes, new RefusesHead());
    }

    // A request has exactly one record, so that the HTTP status can report a failure. Generated clients throw only for a status.
    private static async Task ProduceAsync(
        HttpContext context, ClusterGateway gateway, RecordProducer producer, RegistryReader registry, SchemaSerializer serializer, string topicName)
    {
        var cancellation = context.RequestAborted;
        var clusterId = await gateway.ClusterIdAsync(cancellation);
        var topic = await RecordEndpoints.TopicAsync(producer, PathSegment.Decode(topicName), partition: 0, cancellation);
        using var body = await JsonBody.ReadDocumentAsync(context);
        var record = ProduceRecordParser.Parse(body.RootElement);
        try
        {
            // A generated client omits data that the caller forgot to set, and a tombstone deletes the key.
            if (record.Value?.Pending is { Data: null })
                throw ProblemException.Invalid("value.data is missing. To write a tombstone, set value to null.");
            if (record.Key?.Pending is { Type: null, Choice.IsEmpty: true, Data: { } text } && !HasKeySchema(registry, serializer, topic.Name))
                record = record with { Key = PlainData.Encode("key", "STRING", text) };
            record = await RecordStream.ResolveAsync(serializer, topic.Name, record, cancellation, isTyped: true);
            var whole = await RecordStream.ToRecordAsync(producer, topic, record, TraceHeaders.Of(context), cancellation);
            var sent = producer.SendAsync(whole, out var accepted, cancellation);
            await accepted.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
            var result = new ArrayBufferWriter<byte>();
            using var writer = new ProduceResultWriter(clusterId, topic.Name);
            writer.Write(result, await sent, PartSummary.Of(record.Key), PartSummary.Of(record.Value));
            await JsonAnswer.WriteAsync(context, result.WrittenSpan.ToArray(), MediaTypes.Json);
        }
        catch (KafkaException error) when (error.IsOutcomeUnknown)
        {
            // The record may have been written, so a retry with the same Idempotency-Key must not write it again.
            RecordOutcomes.Of(context)?.Add(error);
            throw;
        }
        finally
        {
            record.Release();
        }
    }

    private static Task ConsumeAsync(
        HttpContext context, ClusterGateway gateway, RegistryReader registry, SchemaSerializer serializer, string topicName,
        [AsParameters] ConsumeParameters query)
    {
        var hasKeySchema = HasKeySchema(registry, serializer, PathSegment.Decode(topicName));
        return ConsumeEndpoints.ReadTypedAsync(context, gateway, topicName, query, hasKeySchema ? RecordFormat.Typed : RecordFormat.String);
    }

    private static bool HasKeySchema(RegistryReader registry, SchemaSerializer serializer, string topic)
    {
        serializer.CheckLoaded();
        return TopicDocument.LatestOf(registry, $"{topic}-key") is not null;
    }
}
