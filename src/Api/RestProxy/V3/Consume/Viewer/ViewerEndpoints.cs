using System.Buffers;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Reading;
using Platform.Api.RestProxy.V3.Topics;
using Platform.Api.Serialization;
using Platform.Client.Admin;
using Platform.Client.Metadata;

namespace Platform.Api.RestProxy.V3.Consume.Viewer;

/// <summary>
/// Reading as Confluent's own viewers of messages do it, those of editors among them. The viewer keeps the offsets.
/// </summary>
internal static class ViewerEndpoints
{
    /// <summary>Records of one answer, besides the first of each partition.</summary>
    public const int MostRecords = 2_000;

    /// <summary>Bytes of keys and values of one answer, besides the first record of each partition.</summary>
    public const int MostBytes = 50 * 1024 * 1024;

    /// <summary>A longer key or value is left out unless the viewer asks for it.</summary>
    public const int DefaultMessageBytes = 4 * 1024 * 1024;

    public static void MapViewer(this RouteGroupBuilder v3) =>
        v3.MapPost("/{clusterId}/internal/topics/{topicName}/partitions/-/records:consume_guarantee_progress", ReadAsync)
            .WithName("consumeRecordsWithProgress").WithTags("Records (v3)").Takes<ViewRecordsRequest>().WithMetadata(OwnIdempotency.ReadOnly)
            .Produces<ViewRecordsResponse>(StatusCodes.Status200OK, MediaTypes.Json)
            .WithSummary("Read records for a message viewer, at least one from each non-empty partition")
            .WithDescription("return_raw_base64_records=true leaves the decoding to the viewer.");

    private static async Task ReadAsync(HttpContext context, ClusterGateway gateway, SchemaSerializer serializer,
        string clusterId, string topicName, bool? return_raw_base64_records, string? isolation_level)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var request = await JsonBody.ReadOptionalAsync<ViewRecordsRequest>(context) ?? new();
        var maxRecords = Limit("max_poll_records", request.MaxPollRecords, MostRecords, MostRecords);
        var maxBytes = Limit("fetch_max_bytes", request.FetchMaxBytes, MostBytes, MostBytes);
        var maxMessage = (int)Limit("message_max_bytes", request.MessageMaxBytes, DefaultMessageBytes, MostBytes);
        var topic = await TopicEndpoints.RequireAsync(gateway, topicName, context.RequestAborted);
        var partitions = Partitions(topic, request.Offsets);
        var from = Start(request) with { IsolationLevel = ReadStart.ParseIsolationLevel(nameof(isolation_level), isolation_level) };
        using var slot = ReaderSlot.Take();
        await using var reader = await RecordReader.OpenAsync(gateway, new TopicOffsets(gateway, topic, partitions, from), context.RequestAborted);
        var records = new ViewedRecords(reader, (int)maxRecords, maxBytes);
        await records.ReadAsync(context.RequestAborted);
        foreach (var record in partitions.SelectMany(records.Of))
            await serializer.AuthorizeAsync(record, context.RequestAborted);
        var body = new ArrayBufferWriter<byte>();
        using var writer = new ViewWriter(body, serializer, return_raw_base64_records == true, maxMessage);
        writer.Begin(links.ClusterId, topic.Name);
        foreach (var (partition, next) in reader.Position.Next)
            writer.Write(partition, next, records.Of(partition));
        writer.End();
        context.Response.ContentType = MediaTypes.Json;
        await AnswerBody.WriteAsync(context, body.WrittenMemory);
    }

    private static int[] Partitions(TopicMetadata topic, IReadOnlyList<ViewOffset>? offsets)
    {
        if (offsets is not { Count: > 0 })
            return [.. topic.Partitions.Select(one => one.Index)];
        if (offsets.FirstOrDefault(one => one.Offset < 0) is { } wrong)
            throw ProblemException.Invalid($"offsets: {wrong.Offset} of partition {wrong.PartitionId} is negative.");
        if (offsets.DistinctBy(one => one.PartitionId).Count() < offsets.Count)
            throw ProblemException.Invalid("offsets: a partition is given twice.");
        return [.. offsets.Select(one => topic.Partition(one.PartitionId) is null ? throw V3Problems.NotFound() : one.PartitionId)];
    }

    private static ReadStart Start(ViewRecordsRequest request)
    {
        var position = new PositionVector();
        foreach (var one in request.Offsets ?? [])
            position.Advance(one.PartitionId, one.Offset);
        var start = request.FromBeginning == true ? OffsetSpec.Earliest
            : request.Timestamp is { } time ? OffsetSpec.ForTimestamp(Math.Max(0, time)) : OffsetSpec.Latest;
        // A viewer shows people whatever exists, with its offsets.
        return new ReadStart(position, start, Offset: null) { SkipsMissing = true };
    }

    private static long Limit(string name, long? wanted, long preset, long most) => wanted < 1
        ? throw ProblemException.Invalid($"{name} must be 1 or more.") : Math.Min(wanted ?? preset, most);
}
