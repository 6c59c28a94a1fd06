using System.Buffers;
using System.Text;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Api.Serialization;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Reading without a group: a page of records, or a stream of them.</summary>
internal static class ConsumeEndpoints
{
    public const string EventStream = "text/event-stream";
    public const string NdJson = "application/x-ndjson";

    public static readonly OwnMediaTypes StreamTypes = new(EventStream, NdJson);

    private static readonly TimeSpan FirstFetch = TimeSpan.FromSeconds(5);

    public static void MapConsume(this RouteGroupBuilder v3)
    {
        var topic = v3.MapGroup("/{clusterId}/topics/{topicName}").WithTags("Records (v3)");
        topic.MapGet("/records", (HttpContext context, ClusterGateway gateway, string clusterId, string topicName,
            [AsParameters] ConsumeParameters query) =>
            ReadAsync(context, gateway, clusterId, (topicName, null), query)).WithName("consumeRecords").Describe()
            .WithSummary("Read records from all partitions of a topic, without a consumer group");
        topic.MapGet("/partitions/{partitionId:int}/records",
            (HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId,
            [AsParameters] ConsumeParameters query) =>
            ReadAsync(context, gateway, clusterId, (topicName, partitionId), query)).WithName("consumePartitionRecords")
            .Describe().WithSummary("Read records of a partition from an offset or a timestamp, without a consumer group");
    }

    /// <summary>Reads all partitions of a topic for a typed client.</summary>
    public static async Task ReadTypedAsync(HttpContext context, ClusterGateway gateway, string topic, ConsumeParameters parameters, RecordFormat keys) =>
        await ReadAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted), (topic, null), parameters, keys);

    // The streams appear only in the description. As further media types of the 200 response, they would cost generated clients the type of a page.
    private static RouteHandlerBuilder Describe(this RouteHandlerBuilder endpoint) => endpoint
        .WithMetadata(StreamTypes, new RefusesHead())
        .Produces<KafkaRecordList>(StatusCodes.Status200OK, MediaTypes.Json).Produces(StatusCodes.Status101SwitchingProtocols)
        .WithDescription("offset is a number, earliest or latest. timestamp is in milliseconds or ISO 8601. The formats are AUTO, BINARY, "
            + "STRING and JSON. metadata.next is the URL of the next page. To stream KafkaRecord objects, accept text/event-stream or "
            + "application/x-ndjson, or open a WebSocket. The id of an event is the position after it, so Last-Event-ID resumes a stream. "
            + "With group, the stream joins that consumer group and commits the records that it delivers.");

    private static async Task ReadAsync(HttpContext context, ClusterGateway gateway, string clusterId,
        (string Topic, int? Partition) place, ConsumeParameters parameters, RecordFormat? typedKeys = null)
    {
        var partitionId = place.Partition;
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = await TopicEndpoints.RequireAsync(gateway, place.Topic, context.RequestAborted);
        if (partitionId is { } wanted && topic.Partition(wanted) is null)
            throw V3Problems.NotFound();
        var isSocket = context.WebSockets.IsWebSocketRequest;
        var stream = isSocket ? null : StreamType(context.Request.Headers.Accept);
        var query = ConsumeQuery.Read(
            parameters, context.Request.Headers["Last-Event-ID"].ToString(), isSocket || stream is not null);
        if (typedKeys is { } keys)
            query = query with { Keys = keys, Values = RecordFormat.Typed };
        TopicPartition[] partitions = [.. topic.Partitions.Where(one => partitionId is null || one.Index == partitionId)
            .Select(one => new TopicPartition(topic.Name, one.Index))];
        using var slot = ReaderSlot.Take();
        await using var reader = query.Group is { } group
            ? RecordReader.Join(gateway, topic.Name, group, query.From)
            : await RecordReader.OpenAsync(gateway, partitions, query.From, context.RequestAborted);
        if (isSocket || stream is not null)
        {
            reader.IncludesAdded = partitionId is null && query.Group is null;
            await RecordStreaming.RunAsync(context, reader, query, stream);
        }
        else if (typedKeys is not null)
            await PageAsync(context, reader, query, $"{links.VersionUrl}/topics/{Uri.EscapeDataString(topic.Name)}/records");
        else
            await PageAsync(context, reader, query, partitionId is { } id
                ? links.Url("topics", topic.Name, "partitions", id, "records")
                : links.Url("topics", topic.Name, "records"));
    }

    private static string? StreamType(string? accept) =>
        accept is null || MediaTypes.Accepts(accept, [MediaTypes.Json]) ? null
            : MediaTypes.Accepts(accept, [EventStream]) ? EventStream
            : MediaTypes.Accepts(accept, [NdJson]) ? NdJson : null;

    private static async Task PageAsync(HttpContext context, RecordReader reader, ConsumeQuery query, string self)
    {
        var records = new ArrayBufferWriter<byte>();
        var services = context.RequestServices;
        await FillAsync(records, reader, query, services.GetRequiredService<SchemaSerializer>(),
            services.GetRequiredService<TimeProvider>(), context.RequestAborted);
        var position = reader.Position.ToString();
        var next = $"{self}?position={Uri.EscapeDataString(position)}{Kept(context.Request)}";
        var head = $$"""
            {"kind":"KafkaRecordList","metadata":{"self":"{{self}}","next":"{{next}}"},"position":"{{position}}","data":[
            """;
        context.Response.ContentType = MediaTypes.Json;
        byte[] body = [.. Encoding.UTF8.GetBytes(head.TrimEnd()), .. records.WrittenSpan, .. "]}"u8];
        await AnswerBody.WriteAsync(context, body);
    }

    private static string Kept(HttpRequest request) => string.Concat(
        ((string[])["max_records", "max_bytes", "wait_ms", "key_format", "value_format"])
            .Where(request.Query.ContainsKey)
            .Select(name => $"&{name}={Uri.EscapeDataString(request.Query[name].ToString())}"));

    // Returns with the first records that are there. What lies before the end is waited for longer than wait_ms, or a
    // first read would come back empty.
    private static async Task FillAsync(ArrayBufferWriter<byte> page, RecordReader reader, ConsumeQuery query,
        SchemaSerializer serializer, TimeProvider time, CancellationToken cancellation)
    {
        using var writer = new RecordWriter(page, serializer, query.Keys, query.Values);
        var wait = TimeSpan.FromMilliseconds(query.WaitMs);
        var started = time.GetTimestamp();
        var count = 0;
        while (count < query.MaxRecords)
        {
            var left = (reader.IsAtEnd || wait > FirstFetch ? wait : FirstFetch) - time.GetElapsedTime(started);
            if (left < TimeSpan.Zero && count == 0)
                return;
            var polled = await reader.PollAsync(
                count > 0 || left < TimeSpan.Zero ? TimeSpan.Zero : left, cancellation);
            foreach (var record in polled)
            {
                // One record larger than the limit is returned alone, or it could never be read.
                if (count == query.MaxRecords || (count > 0 && page.WrittenCount + SizeOf(record) > query.MaxBytes))
                    return;
                if (count++ > 0)
                    page.Write(","u8);
                await serializer.AuthorizeAsync(record, cancellation);
                writer.Write(record);
                reader.Position.Advance(record.TopicPartition.Partition, record.Offset + 1);
            }
            if (polled.Count > 0)
                continue;
            reader.SkipHoles();
            if (count > 0)
                return;
        }
    }

    private static long SizeOf(in ConsumeResult record) => (record.Key?.Length ?? 0) + (record.Value?.Length ?? 0);
}
