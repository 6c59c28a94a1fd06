using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Consume;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.SchemaRegistry.Registration;
using Platform.Api.Serialization;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>The routes that <c>/openapi/topics.json</c> describes. They have no cluster id, and use the same JSON form for every schema format.</summary>
internal static class TypedRecordEndpoints
{
    public static string PathOf(string topic) => $"/v3/topics/{Uri.EscapeDataString(topic)}/records";

    public static void MapTypedRecords(this RouteGroupBuilder v3)
    {
        var topic = v3.MapGroup("/topics/{topicName}").ExcludeFromDescription();
        topic.MapPost("/records", (HttpContext context, string topicName) => ProduceAsync(context, topicName, isBatch: false))
            .Takes<ProduceRequest>().WithMetadata(OwnIdempotency.WithPlan);
        topic.MapPost("/records:batch", (HttpContext context, string topicName) => ProduceAsync(context, topicName, isBatch: true))
            .Takes<ProduceRequest>().WithMetadata(OwnIdempotency.WithPlan);
        topic.MapGet("/records", ConsumeAsync).WithMetadata(ConsumeEndpoints.StreamTypes, new RefusesHead());
        topic.MapPost("/records:poll", PollAsync).Takes<PollRecordsRequest>().WithMetadata(OwnIdempotency.ReadOnly);
        topic.MapPost("/records:commit", GroupReadEndpoints.CommitAsync).Takes<CommitRecordsRequest>();
    }

    private static async Task ProduceAsync(HttpContext context, string topicName, bool isBatch)
    {
        var services = context.RequestServices;
        var producer = services.GetRequiredService<RecordProducer>();
        var clusterId = await services.GetRequiredService<ClusterGateway>().ClusterIdAsync(context.RequestAborted);
        var topic = await RecordEndpoints.TopicAsync(producer, PathSegment.Decode(topicName), partition: 0, context.RequestAborted);
        var target = new ProduceTarget(context, producer, services.GetRequiredService<SchemaSerializer>(), topic);
        var produce = new TypedProduce(context, target, clusterId, () => HasKeySchema(context, topic.Name));
        using var body = await JsonBody.ReadDocumentAsync(context);
        await (isBatch ? produce.ProduceBatchAsync(body.RootElement) : produce.ProduceOneAsync(body.RootElement));
    }

    private static Task ConsumeAsync(
        HttpContext context, ClusterGateway gateway, string topicName, [AsParameters] ConsumeParameters query) =>
        ConsumeEndpoints.ReadTypedAsync(context, gateway, topicName, query, KeyFormatOf(context, topicName));

    private static async Task PollAsync(HttpContext context, ClusterGateway gateway, string topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted));
        var self = $"{links.VersionUrl}/topics/{Uri.EscapeDataString(PathSegment.Decode(topicName))}/records";
        await GroupReadEndpoints.PollAsync(context, gateway, topicName, self, KeyFormatOf(context, topicName));
    }

    private static RecordFormat KeyFormatOf(HttpContext context, string topicName) =>
        HasKeySchema(context, PathSegment.Decode(topicName)) ? RecordFormat.Typed : RecordFormat.String;

    private static bool HasKeySchema(HttpContext context, string topic)
    {
        context.RequestServices.GetRequiredService<SchemaSerializer>().CheckLoaded();
        return TopicDocument.LatestOf(context.RequestServices.GetRequiredService<RegistryReader>(), $"{topic}-key") is not null;
    }
}
