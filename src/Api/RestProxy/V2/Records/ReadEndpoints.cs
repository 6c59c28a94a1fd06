using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.V2.Consumers;
using Platform.Api.RestProxy.V2.Instances;
using Platform.Api.RestProxy.V2.Metadata;
using Platform.Api.Serialization;

namespace Platform.Api.RestProxy.V2.Records;

/// <summary>
/// Reading a partition without a consumer instance, as Redpanda's proxy has it: the client keeps the offset.
/// </summary>
internal static class ReadEndpoints
{
    /// <summary>In the order in which a general Accept chooses.</summary>
    private static readonly EmbeddedFormat[] Formats =
    [
        EmbeddedFormat.Binary, EmbeddedFormat.Json, EmbeddedFormat.Avro, EmbeddedFormat.JsonSchema, EmbeddedFormat.Protobuf,
    ];

    public static void MapRead(this RouteGroupBuilder v2) =>
        v2.MapGet("/topics/{topic}/partitions/{partition:int}/records", ReadAsync).WithName("readPartitionV2")
            .WithTags("Records (v2)")
            .Produces<IReadOnlyList<ConsumedRecord>>(
                StatusCodes.Status200OK, MediaTypes.Json, MediaTypes.KafkaV2Binary, MediaTypes.KafkaV2Json, MediaTypes.KafkaV2Avro,
                MediaTypes.KafkaV2JsonSchema, MediaTypes.KafkaV2Protobuf)
            .WithSummary("Read records of a partition from an offset, without a consumer group")
            .WithDescription("format (binary, json, avro, jsonschema or protobuf) takes precedence over the media type.");

    private static async Task ReadAsync(HttpContext context, ClusterGateway gateway, SchemaSerializer serializer, ApiOptions options,
        string topic, int partition, long offset, int? timeout, long? max_bytes, string? fields, string? format,
        string? isolation_level, bool? skip_missing)
    {
        if (offset < 0)
            throw ProblemException.Invalid($"offset is {offset}, but must be 0 or more.");
        var metadata = await MetadataEndpoints.RequireAsync(gateway, topic, context.RequestAborted);
        if (metadata.Partition(partition) is null)
            throw V2Problems.PartitionNotFound();
        var from = new ReadStart(Position: null, Place: null, offset)
        {
            IsolationLevel = ReadStart.ParseIsolationLevel(nameof(isolation_level), isolation_level),
            SkipsMissing = skip_missing == true,
        };
        var accept = context.Request.Headers.Accept;
        var embedded = EmbeddedFormats.Named(format) ?? Formats.FirstOrDefault(
            one => MediaTypes.Accepts(accept, [one.MediaType(), MediaTypes.KafkaV2, MediaTypes.Json]));
        using var page = new RecordPage(embedded, serializer, ExtraFieldNames.Of(fields, accept));
        using var slot = ReaderSlot.Take();
        await using var reader = await RecordReader.OpenAsync(
            gateway, new TopicOffsets(gateway, metadata, [partition], from), context.RequestAborted);
        var wait = TimeSpan.FromMilliseconds(ConsumeEndpoints.TimeoutOf(timeout, null, options));
        await context.RunUntilStoppingAsync(
            cancellation => FillAsync(page, reader, wait, ConsumeEndpoints.MaxBytesOf(max_bytes, options), options.Time, cancellation));
        await page.WriteAsync(context);
    }

    private static async Task FillAsync(
        RecordPage page, RecordReader reader, TimeSpan wait, long maxBytes, TimeProvider time, CancellationToken cancellation)
    {
        var started = time.GetTimestamp();
        while (page.Count < RecordReader.MostRecords)
        {
            var left = page.Count > 0 ? TimeSpan.Zero : wait - time.GetElapsedTime(started);
            var polled = await reader.PollAsync(left > TimeSpan.Zero ? left : TimeSpan.Zero, cancellation);
            foreach (var record in polled)
            {
                // One record larger than the limit is returned alone, or it could never be read.
                if (page.Count > 0 && page.Bytes + RecordPage.SizeOf(record) > maxBytes)
                    return;
                await page.AuthorizeAsync(record, cancellation);
                page.Add(record);
            }
            if (polled.Count == 0 && (page.Count > 0 || left <= TimeSpan.Zero))
                return;
        }
    }
}
