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
        var offsets = new TopicOffsets(gateway, metadata, [partition], from);
        var wait = TimeSpan.FromMilliseconds(ConsumeEndpoints.TimeoutOf(timeout, null, options));
        using var reader = await context.RequestServices.GetRequiredService<PageReaders>().OpenAsync(offsets,
            await offsets.StartAsync(context.RequestAborted), wait, ConsumeEndpoints.MaxBytesOf(max_bytes, options), context.RequestAborted);
        await context.RunUntilStoppingAsync(cancellation => FillAsync(page, reader, cancellation));
        await page.WriteAsync(context);
    }

    private static async Task FillAsync(RecordPage page, PageReader reader, CancellationToken cancellation)
    {
        const int maxRecords = RecordReader.MostRecords;
        while (page.Count < maxRecords && await reader.ReadAsync(maxRecords - page.Count, page.Count > 0, cancellation) is { } records)
        {
            foreach (var record in records)
            {
                // One record larger than the limit is returned alone, or it could never be read.
                if (page.Count == maxRecords || (page.Count > 0 && page.Bytes + RecordPage.SizeOf(record) > reader.MaxBytes))
                    return;
                await page.AuthorizeAsync(record, cancellation);
                page.Add(record);
                reader.Advance(record);
            }
            reader.SkipRest();
        }
    }
}
