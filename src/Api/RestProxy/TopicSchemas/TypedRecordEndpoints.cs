using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Queues.Endpoints;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.Serialization;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>Records to produce. No record is written unless all are valid.</summary>
internal sealed record TopicRecordBatch(IReadOnlyList<ProduceRequest> Records);

/// <summary>The result for each record of a batch.</summary>
internal sealed record TopicBatchResults(IReadOnlyList<ProduceResponse> Data);

/// <summary>A page of records, with the position of the next page.</summary>
internal sealed record TopicPage(string Kind, ListMetadata Metadata, string Position, IReadOnlyList<TopicRecord> Data);

/// <summary>A record. Only the lines of a stream with a group have a position.</summary>
internal sealed record TopicRecord(
    string TopicName, int PartitionId, long Offset, DateTimeOffset Timestamp, string TimestampType,
    IReadOnlyList<KafkaRecordHeader> Headers, ReceivedData? Key, ReceivedData? Value, string? Position = null);

/// <summary>
/// The records below <c>/v3/topics</c>. These routes have no cluster id, and use the same JSON form for every schema
/// format. <c>/openapi/topics.json</c> describes them again with the types of each topic.
/// </summary>
internal static class TypedRecordEndpoints
{
    public static string PathOf(string topic) => $"/v3/topics/{Uri.EscapeDataString(topic)}/records";

    public static void MapTypedRecords(this RouteGroupBuilder topics)
    {
        var topic = topics.MapGroup("/{topicName}");
        topic.MapPost("/values", ValueEndpoint.PostAsync).WithName("postTopicValues")
            .Accepts<string>(MediaTypes.Json, MediaTypes.NdJson, MediaTypes.Text, "*/*")
            .WithMetadata(OwnIdempotency.WithPlan, new TakesAnyBody())
            .Produces<ProducedValues>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary("Produce the body as a record's value").WithDescription(ValueEndpoint.Description);
        topic.MapGet("/records", ConsumeAsync).WithName("readTopicRecords").DescribeRead<TopicPage>()
            .WithSummary("Read a page of records, or stream them");
        topic.MapPost("/records", ProduceAsync).WithName("postTopicRecord").Takes<ProduceRequest>()
            .WithMetadata(OwnIdempotency.WithPlan).Produces<ProduceResponse>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary("Produce a record with a key, headers, a partition or a timestamp")
            .WithDescription("Without a type, data is encoded with the topic's schema, or else stored as JSON.");
        topic.MapPost("/records:batch", ProduceBatchAsync).WithName("postTopicRecords").Takes<TopicRecordBatch>()
            .WithMetadata(OwnIdempotency.WithPlan).Produces<TopicBatchResults>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary($"Produce up to {TypedProduce.MaxBatchRecords} records");
        topic.MapPost("/records:poll", PollAsync).WithName("pollTopicRecords").Takes<PollRecordsRequest>()
            .WithMetadata(OwnIdempotency.ReadOnly).Produces<TopicPage>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary("Read records as a member of a consumer group").WithDescription(GroupReadEndpoints.PollDescription);
        topic.MapPost("/records:commit", GroupReadEndpoints.CommitAsync).WithName("commitTopicRecords").Takes<CommitRecordsRequest>()
            .WithSummary("Commit a position for a consumer group").WithDescription(GroupReadEndpoints.CommitDescription);
    }

    private static async Task ProduceAsync(HttpContext context, string topicName)
    {
        var encoder = new TopicEncoder(context, topicName);
        using var body = await JsonBody.ReadDocumentAsync(context);
        await new TypedProduce(context, encoder).ProduceOneAsync(await encoder.RecordAsync(body.RootElement));
    }

    private static async Task ProduceBatchAsync(HttpContext context, string topicName)
    {
        var encoder = new TopicEncoder(context, topicName);
        using var body = await JsonBody.ReadDocumentAsync(context);
        await new TypedProduce(context, encoder).ProduceBatchAsync(body.RootElement);
    }

    private static Task ConsumeAsync(
        HttpContext context, ClusterGateway gateway, string topicName, [AsParameters] ConsumeParameters query)
    {
        if (context.Request.Query.ContainsKey("partition") || context.Request.Query.ContainsKey("partition_id"))
            throw ProblemException.Invalid("This route reads all partitions. Read one at /v3/clusters/ID/topics/NAME/partitions/N/records.");
        return ConsumeEndpoints.ReadTypedAsync(context, gateway, topicName, query, SubjectsOf(context, topicName));
    }

    private static async Task PollAsync(HttpContext context, ClusterGateway gateway, string topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted));
        var self = $"{links.VersionUrl}/topics/{Uri.EscapeDataString(PathSegment.Decode(topicName))}/records";
        await GroupReadEndpoints.PollAsync(context, gateway, topicName, self, SubjectsOf(context, topicName));
    }

    private static TopicSubjects SubjectsOf(HttpContext context, string topicName) =>
        TopicSubjects.Of(context.RequestServices.GetRequiredService<SchemaSerializer>(), PathSegment.Decode(topicName));
}
