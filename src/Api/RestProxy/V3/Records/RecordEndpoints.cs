using Microsoft.AspNetCore.Server.Kestrel.Core.Features;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.Serialization;
using Platform.Client;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.V3.Records;

/// <summary>Producing records, one or a stream of them.</summary>
internal static class RecordEndpoints
{
    public static void MapRecords(this RouteGroupBuilder v3) =>
        v3.MapPost("/{clusterId}/topics/{topicName}/records", ProduceAsync).WithName("produceRecord")
            .WithTags("Records (v3)").Takes<ProduceRequest>().WithMetadata(OwnIdempotency.WithPlan)
            .Produces<ProduceResponse>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary(
                "Produce one record, or a stream of concatenated JSON records with one response for each");

    private static async Task ProduceAsync(HttpContext context, ClusterGateway gateway, RecordProducer producer,
        SchemaSerializer serializer, StreamLimits limits, string clusterId, string topicName)
    {
        var served = await gateway.ClusterIdAsync(context.RequestAborted);
        if (served != clusterId)
            throw new ProblemException(StatusCodes.Status404NotFound, $"Cluster {clusterId} cannot be found.");
        var topic = await TopicAsync(producer, PathSegment.Decode(topicName), partition: 0, context.RequestAborted);
        AllowEndlessBody(context);
        using var stream = new RecordStream(context, new ProduceTarget(context, producer, serializer, topic), served, limits);
        await stream.RunAsync();
    }

    internal static async ValueTask<TopicMetadata> TopicAsync(
        RecordProducer producer, string topicName, int partition, CancellationToken cancellation)
    {
        try
        {
            return await producer.TopicAsync(topicName, partition, cancellation);
        }
        catch (KafkaException error)
        {
            throw error.Code == ErrorCode.UnknownTopicOrPartition ? V3Problems.TopicNotFound() : KafkaProblems.Explain(error)!;
        }
    }

    // A stream may stay open and silent for hours; each record in it has its own limit.
    internal static void AllowEndlessBody(HttpContext context)
    {
        if (context.Features.Get<IHttpMinRequestBodyDataRateFeature>() is { } rate)
            rate.MinDataRate = null;
    }
}
