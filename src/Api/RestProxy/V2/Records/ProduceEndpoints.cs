using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.Serialization;
using Platform.Client;
using Platform.Client.Metadata;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Api.RestProxy.V2.Records;

/// <summary>Producing records; the Content-Type says how they are embedded.</summary>
internal static class ProduceEndpoints
{
    /// <summary>Records of one request.</summary>
    public const int MaxRecords = 100_000;

    public static void MapProduce(this RouteGroupBuilder v2)
    {
        var topics = v2.MapGroup("/topics/{topic}").WithTags("Records (v2)").WithMetadata(OwnIdempotency.WithPlan);
        topics.MapPost("", ToTopicAsync).WithName("produceToTopicV2").TakesRecords()
            .WithSummary("Produce records to a topic");
        topics.MapPost("/partitions/{partition:int}", ToPartitionAsync).WithName("produceToPartitionV2").TakesRecords()
            .WithSummary("Produce records to one partition");
    }

    // Plain JSON is more than the reference product takes; it means the json format.
    private static RouteHandlerBuilder TakesRecords(this RouteHandlerBuilder endpoint) =>
        endpoint.Accepts<ProduceRecordsRequest>(MediaTypes.KafkaV2Json, MediaTypes.KafkaV2Binary,
            MediaTypes.KafkaV2Avro, MediaTypes.KafkaV2JsonSchema, MediaTypes.KafkaV2Protobuf, MediaTypes.Json)
            .WithDescription("format (binary, json, avro, jsonschema or protobuf) takes precedence over the media type.");

    private static Task<V2Answer<ProduceRecordsResponse>> ToTopicAsync(
        HttpContext context, RecordProducer producer, SchemaSerializer serializer, string topic, string? format) =>
        ProduceAsync(context, producer, serializer, topic, null, format);

    private static Task<V2Answer<ProduceRecordsResponse>> ToPartitionAsync(
        HttpContext context, RecordProducer producer, SchemaSerializer serializer, string topic, int partition, string? format) =>
        ProduceAsync(context, producer, serializer, topic, partition, format);

    private static async Task<V2Answer<ProduceRecordsResponse>> ProduceAsync(HttpContext context,
        RecordProducer producer, SchemaSerializer serializer, string topicName, int? partition, string? formatName)
    {
        var format = EmbeddedFormats.Named(formatName) ?? FormatOf(context);
        var request = await JsonBody.ReadAsync<ProduceRecordsRequest>(context, emptyBodyCode: 42206);
        Check(format, request, partition);
        var highest = partition ?? request.Records!.Max(item => item!.Partition) ?? 0;
        var topic = await TopicAsync(producer, PathSegment.Decode(topicName), highest, context.RequestAborted);
        if (partition is { } wanted && topic.Partition(wanted) is null)
            throw V2Problems.PartitionNotFound();
        // Everything is decoded before anything is sent, so that a bad record does not leave half a request behind.
        var schemas = await RecordSchemas.ForAsync(format, serializer, topic.Name, request, context.RequestAborted);
        var trace = TraceHeaders.Of(context);
        var records = request.Records!.Select((item, i) => trace.AddTo(ToRecord(topic, schemas, item!, i, partition))).ToArray();
        var sender = KeyedSender.For(context, producer, topic);
        var sent = Array.ConvertAll(records, record => SendAsync(sender, topic, record, context.RequestAborted));
        await sender.FlushAsync();
        var offsets = new List<ProducedOffset>(sent.Length);
        foreach (var record in sent)
            offsets.Add(await AnswerAsync(record));
        return new(WithStatus(context, new ProduceRecordsResponse(offsets, schemas.Key?.Id, schemas.Value?.Id)));
    }

    // The router lets every type that ends in +json pass for JSON.
    private static EmbeddedFormat FormatOf(HttpContext context) => EmbeddedFormats.Of(context.Request.ContentType)
        ?? (MediaTypes.Essence(context.Request.ContentType) is MediaTypes.Json ? EmbeddedFormat.Json : throw MediaTypeProblem.ForBody(context));

    private static void Check(EmbeddedFormat format, ProduceRecordsRequest request, int? partition)
    {
        if (request.Records is not { Count: > 0 and <= MaxRecords } records)
            throw ProblemException.Invalid($"\"records\" must contain 1 to {MaxRecords} records.");
        if (records.Any(item => item is null))
            throw ProblemException.Invalid("\"records\" must not contain null.");
        if (records.Any(item => item!.Partition < 0) || partition < 0)
            throw ProblemException.Invalid("\"partition\" must be 0 or more.");
        RecordSchemas.Check(format, request);
    }

    private static ProducerRecord ToRecord(
        TopicMetadata topic, RecordSchemas schemas, ProduceRecordItem item, int index, int? partition)
    {
        var where = string.Create(CultureInfo.InvariantCulture, $"records[{index}]");
        if (partition is not null && item.Partition is not null)
            throw ProblemException.Invalid($"{where}.partition: the partition is already set by the path.");
        return new ProducerRecord(
            topic.Name, schemas.DecodeValue(item.Value, where + ".value"), schemas.DecodeKey(item.Key, where + ".key"))
        {
            Partition = partition ?? item.Partition,
            Timestamp = item.Timestamp,
            Headers = (item.Headers ?? []).Select(header => new RecordHeader(header.Key, header.Value)).ToArray(),
        };
    }

    // A partition that there is not fails its own record only; it may come, and so the record may be sent again.
    private static Task<RecordMetadata> SendAsync(
        IRecordSender sender, TopicMetadata topic, in ProducerRecord record, CancellationToken cancellation)
    {
        if (record.Partition is not { } partition || topic.Partition(partition) is not null)
            return sender.SendAsync(record, out _, cancellation).AsTask();
        sender.CountRejected();
        return Task.FromException<RecordMetadata>(new KafkaException(
            ErrorCode.UnknownTopicOrPartition, $"{topic.Name} has {topic.Partitions.Count} partitions, so partition {partition} does not exist"));
    }

    private static async Task<ProducedOffset> AnswerAsync(Task<RecordMetadata> sent)
    {
        try
        {
            var metadata = await sent;
            return new ProducedOffset(metadata.TopicPartition.Partition, metadata.Offset, null, null);
        }
        catch (KafkaException error)
        {
            return new ProducedOffset(null, null, CodeOf(error), error.Message);
        }
    }

    // Per record there are four codes only: not authenticated, not allowed, try again, and the rest.
    private static int CodeOf(KafkaException error) => KafkaProblems.CodeOf(error.Code) switch
    {
        40101 => 40101,
        40301 => 40301,
        _ => error.IsRetriable ? 50003 : 50002,
    };

    // Generated clients read the body of a 401 or 403 response as an error, so it must have the members of one.
    private static ProduceRecordsResponse WithStatus(HttpContext context, ProduceRecordsResponse response)
    {
        if (response.Offsets.FirstOrDefault(one => one.ErrorCode is 40101 or 40301) is not { ErrorCode: { } code } denied)
            return response;
        context.Response.StatusCode = ProblemException.StatusOf(code);
        return response with { ErrorCode = code, Message = denied.Error };
    }

    private static async ValueTask<TopicMetadata> TopicAsync(
        RecordProducer producer, string topic, int partition, CancellationToken cancellation)
    {
        try
        {
            return await producer.TopicAsync(topic, partition, cancellation);
        }
        catch (KafkaException error) when (error.Code == ErrorCode.UnknownTopicOrPartition)
        {
            throw V2Problems.TopicNotFound();
        }
    }
}
