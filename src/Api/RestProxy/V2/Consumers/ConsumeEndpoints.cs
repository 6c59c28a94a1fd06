using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.Serialization;

namespace Platform.Api.RestProxy.V2.Consumers;

/// <summary>Reading records.</summary>
internal static class ConsumeEndpoints
{
    /// <summary>A read waits no longer than this, so that connections are not held for ever.</summary>
    public const int MaxTimeoutMs = 60_000;

    private const string ReadName = "consumeRecordsV2";

    public static void MapConsume(this RouteGroupBuilder v2) =>
        v2.MapGet(ConsumerEndpoints.InstancePath + "/records", ReadAsync).WithName(ReadName)
            .WithTags(ConsumerEndpoints.Tag).RunsAtOwner().WithMetadata(new RefusesHead())
            // Generated clients accept the first type, and only plain JSON suits an instance of any format.
            .Produces<IReadOnlyList<ConsumedRecord>>(
                StatusCodes.Status200OK, MediaTypes.Json, MediaTypes.KafkaV2Json, MediaTypes.KafkaV2Binary, MediaTypes.KafkaV2Avro,
                MediaTypes.KafkaV2JsonSchema, MediaTypes.KafkaV2Protobuf)
            .WithSummary("Fetch records, waiting until some are available or the timeout expires");

    public static bool IsRead(HttpContext context) =>
        context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName == ReadName;

    private static async Task ReadAsync(HttpContext context, ConsumerInstances instances, ClusterGateway gateway,
        SchemaSerializer serializer, ApiOptions options, string group, string instance, int? timeout, long? max_bytes, string? fields)
    {
        var consumer = instances.Require(group, instance);
        var more = ExtraFieldNames.Of(fields, context.Request.Headers.Accept);
        CheckFormat(context, consumer.Settings.Format);
        await using var turn = await instances.EnterAsync(consumer, context);
        await consumer.AutoCommitAsync(context.RequestAborted);
        await LookForTopicsAsync(consumer, gateway, context.RequestAborted);
        var deadline = consumer.NowMs + TimeoutOf(timeout, consumer.Settings.RequestTimeoutMs, options);
        using var page = new RecordPage(consumer.Settings.Format, serializer, more);
        var maxBytes = MaxBytesOf(max_bytes, options);
        var arrived = false;
        try
        {
            await context.RunUntilStoppingAsync(async cancellation =>
            {
                if (await consumer.PeekAsync(deadline, cancellation) is null)
                    return;
                // The append overlaps with encoding the records.
                await Task.WhenAll(
                    instances.AnnounceResponseAsync(consumer),
                    FillAsync(page, consumer, deadline, maxBytes, cancellation));
            });
            // Later fetches may have added partitions.
            await instances.AnnounceResponseAsync(consumer);
            await page.WriteAsync(context);
            arrived = !context.RequestAborted.IsCancellationRequested;
        }
        finally
        {
            consumer.EndAnswer(arrived);
        }
    }

    private static async Task FillAsync(
        RecordPage page, ConsumerInstance consumer, long deadlineMs, long maxBytes, CancellationToken cancellation)
    {
        while (await consumer.PeekAsync(deadlineMs, cancellation) is { } record)
        {
            // One record larger than the limit is returned alone, or it could never be read.
            if (page.Count > 0 && page.Bytes + RecordPage.SizeOf(record) > maxBytes)
                return;
            await page.AuthorizeAsync(record, cancellation);
            page.Add(record);
            consumer.Take();
            var enough = consumer.Settings.FetchMinBytes >= 0 && page.Bytes >= consumer.Settings.FetchMinBytes;
            if (!consumer.HasFetched && enough)
                return;
        }
    }

    private static async Task LookForTopicsAsync(
        ConsumerInstance consumer, ClusterGateway gateway, CancellationToken cancellation)
    {
        if (consumer.Pattern is not { } pattern || !pattern.IsDue(consumer.NowMs))
            return;
        var topics = await pattern.MatchAsync(gateway.Admin, consumer.NowMs, cancellation);
        if (!topics.SequenceEqual(consumer.Subscription))
            consumer.Subscribe(topics, pattern);
    }

    // A general Accept means the instance's own format.
    private static void CheckFormat(HttpContext context, EmbeddedFormat format)
    {
        string? accept = context.Request.Headers.Accept;
        string[] offered = [format.MediaType(), MediaTypes.KafkaV2, MediaTypes.KafkaJson, MediaTypes.Json];
        if (!MediaTypes.Accepts(accept, offered))
            throw V2Problems.FormatMismatch();
    }

    /// <summary>How long a read waits.</summary>
    public static int TimeoutOf(int? asked, int? own, ApiOptions options)
    {
        var timeout = asked is { } first && own is { } second ? Math.Min(first, second) : asked ?? own;
        return Math.Clamp(timeout ?? options.ConsumerRequestTimeoutMs, 0, MaxTimeoutMs);
    }

    /// <summary>Bytes of keys and values of one response.</summary>
    public static long MaxBytesOf(long? asked, ApiOptions options) =>
        Math.Clamp(asked ?? long.MaxValue, 0, options.ConsumerRequestMaxBytes);
}
