using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.V3.Topics;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Reading without a group: a page of records, or a stream of them.</summary>
internal static class ConsumeEndpoints
{
    public const string EventStream = "text/event-stream";
    public const string NdJson = MediaTypes.NdJson;

    public static readonly OwnMediaTypes StreamTypes = new(EventStream, NdJson);

    /// <summary>The parameters that the URL of the next page repeats.</summary>
    private static readonly string[] KeptParameters =
        ["max_records", "max_bytes", "wait_ms", "key_format", "value_format", "isolation_level", "skip_missing", "key", "header"];

    public static void MapTopicReads(this RouteGroupBuilder v3)
    {
        var topic = v3.MapGroup("/{clusterId}/topics/{topicName}").WithTags("Records (v3)");
        topic.MapGet("/records", (HttpContext context, ClusterGateway gateway, string clusterId, string topicName,
            [AsParameters] ConsumeParameters query) =>
            ReadAsync(context, gateway, clusterId, (topicName, null), query)).WithName("consumeRecords").DescribeRead<KafkaRecordList>()
            .WithSummary("Read records from all partitions of a topic, without a consumer group");
        topic.MapGet("/partitions/{partitionId:int}/records",
            (HttpContext context, ClusterGateway gateway, string clusterId, string topicName, int partitionId,
            [AsParameters] ConsumeParameters query) =>
            ReadAsync(context, gateway, clusterId, (topicName, partitionId), query)).WithName("consumePartitionRecords")
            .DescribeRead<KafkaRecordList>().WithSummary("Read records of a partition from an offset or a timestamp, without a consumer group");
    }

    /// <summary>Reads all partitions of a topic for a typed client.</summary>
    public static async Task ReadTypedAsync(
        HttpContext context, ClusterGateway gateway, string topic, ConsumeParameters parameters, TopicSubjects subjects) =>
        await ReadAsync(context, gateway, await gateway.ClusterIdAsync(context.RequestAborted), (topic, null), parameters, subjects);

    // The streams appear only in the description. As further media types of the 200 response, they would cost generated clients the type of a page.
    public static RouteHandlerBuilder DescribeRead<TPage>(this RouteHandlerBuilder endpoint) => endpoint
        .WithMetadata(StreamTypes, new RefusesHead())
        .Produces<TPage>(StatusCodes.Status200OK, MediaTypes.Json).Produces(StatusCodes.Status101SwitchingProtocols)
        .WithDescription("A page starts at the oldest record, and a stream at the end, unless offset (a number, earliest or latest) is set. "
            + "timestamp is in milliseconds or ISO 8601. The formats are AUTO, BINARY, "
            + "STRING and JSON. metadata.next is the URL of the next page. To stream KafkaRecord objects, accept text/event-stream or "
            + "application/x-ndjson, or open a WebSocket. The id of an event is the position after it, so Last-Event-ID resumes a stream. "
            + "With group, a stream joins that consumer group, and commits the position with which it is opened. auto_commit commits "
            + "what was sent instead, and can lose records. isolation_level is read_committed or read_uncommitted. key and header "
            + "(name=value) select records. A position whose records no longer exist fails with 410, unless skip_missing is true.");

    private static async Task ReadAsync(HttpContext context, ClusterGateway gateway, string clusterId,
        (string Topic, int? Partition) place, ConsumeParameters parameters, TopicSubjects? subjects = null)
    {
        var partitionId = place.Partition;
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = await TopicEndpoints.RequireAsync(gateway, place.Topic, context.RequestAborted);
        if (partitionId is { } wanted && topic.Partition(wanted) is null)
            throw V3Problems.NotFound();
        var isSocket = context.WebSockets.IsWebSocketRequest;
        var stream = isSocket ? null : StreamType(context.Request.Headers.Accept);
        var isStream = isSocket || stream is not null;
        var query = ConsumeQuery.Read(parameters, context.Request.Headers["Last-Event-ID"].ToString(), isStream, subjects);
        if (query.Group is not null && partitionId is not null)
            throw ProblemException.Invalid("group: a group assigns its own partitions. Read the whole topic, or omit group.");
        var offsets = partitionId is { } only
            ? new TopicOffsets(gateway, topic, [only], query.From)
            : TopicOffsets.ForAllPartitions(gateway, topic, query.From);
        using var slot = ReaderSlot.Take();
        if (!isStream)
        {
            var self = partitionId is { } id
                ? links.Url("topics", topic.Name, "partitions", id, "records")
                : links.Url("topics", topic.Name, "records");
            await PageAsync(context, offsets, query,
                subjects is null ? self : $"{links.VersionUrl}/topics/{Uri.EscapeDataString(topic.Name)}/records");
            return;
        }
        await using var reader = query.Group is { } group
            ? await RecordReader.JoinAsync(gateway, offsets, group, context.RequestAborted)
            : await RecordReader.OpenAsync(gateway, offsets, context.RequestAborted);
        await RequireReadAsync(context, topic.Name);
        reader.IncludesAdded = partitionId is null && query.Group is null;
        await new RecordStreaming(context, reader, query).RunAsync(stream);
    }

    // Offsets need only Describe. The first fetch would fail after the status of the stream was sent.
    private static async Task RequireReadAsync(HttpContext context, string topic)
    {
        var gateway = context.RequestServices.GetRequiredService<ClusterGateway>();
        var allowed = await gateway.Admin.AuthorizedOperationsAsync([topic], context.RequestAborted);
        if (allowed.GetValueOrDefault(topic) is { Count: > 0 } operations && !operations.Contains(AclOperation.Read))
            throw new ProblemException(40301, $"Not authorized. This requires Read on the topic '{topic}'.");
    }

    private static string? StreamType(string? accept) =>
        accept is null || MediaTypes.Accepts(accept, [MediaTypes.Json]) ? null
            : MediaTypes.Accepts(accept, [EventStream]) ? EventStream
            : MediaTypes.Accepts(accept, [NdJson]) ? NdJson : null;

    private static async Task PageAsync(HttpContext context, TopicOffsets offsets, ConsumeQuery query, string self)
    {
        using var page = new RecordPages(context, query);
        var position = await offsets.StartAsync(context.RequestAborted);
        await page.FillAsync(offsets, position, TimeSpan.FromMilliseconds(query.WaitMs));
        var kept = from name in KeptParameters
                   from value in context.Request.Query[name]
                   select $"&{name}={Uri.EscapeDataString(value ?? "")}";
        var next = $"{self}?position={Uri.EscapeDataString(position.ToString())}{string.Concat(kept)}";
        await page.WriteAsync(position, self, next);
    }
}
