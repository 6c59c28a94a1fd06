using System.Buffers;
using System.Runtime.InteropServices;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.Serialization;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.V3.Records;

/// <summary>Records to produce, each with an id that the client chooses.</summary>
internal sealed record ProduceBatchRequest(IReadOnlyList<ProduceBatchEntry> Entries);

/// <summary>A record of a batch; its id has 1 to 80 characters and is unique in the batch.</summary>
internal sealed record ProduceBatchEntry(
    string Id, int? PartitionId = null, IReadOnlyList<ProduceHeader>? Headers = null, ProduceData? Key = null,
    ProduceData? Value = null, DateTimeOffset? Timestamp = null);

/// <summary>The result for each record of a batch.</summary>
internal sealed record ProduceBatchResponse(
    IReadOnlyList<ProduceResponse> Successes, IReadOnlyList<ProduceBatchFailure> Failures);

/// <summary>A record that was rejected.</summary>
internal sealed record ProduceBatchFailure(string Id, int ErrorCode, string Message);

/// <summary>Producing a batch: always 207, each record with its own outcome.</summary>
internal static class BatchEndpoints
{
    private const int MaxIdChars = 80;
    private const int BatchError = 42208;

    public static void MapBatches(this RouteGroupBuilder v3) =>
        v3.MapPost("/{clusterId}/topics/{topicName}/records:batch", ProduceAsync).WithName("produceRecordsBatch")
            .WithTags("Records (v3)").Takes<ProduceBatchRequest>().WithMetadata(OwnIdempotency.WithPlan)
            .Produces<ProduceBatchResponse>(StatusCodes.Status207MultiStatus, MediaTypes.Json)
            .WithSummary("Produce a batch of records, with a result for each record id");

    private static async Task ProduceAsync(HttpContext context, ClusterGateway gateway, RecordProducer producer,
        SchemaSerializer serializer, ApiOptions options, string clusterId, string topicName)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        var topic = await RecordEndpoints.TopicAsync(
            producer, PathSegment.Decode(topicName), partition: 0, context.RequestAborted);
        var reader = new JsonObjectReader(context.Request.BodyReader, options.MaxBodyBytes, usual => JsonBody.LimitAsync(context, usual));
        try
        {
            using var body = await reader.ReadAsync(context.RequestAborted)
                ?? throw new ProblemException(BatchError, "The body is empty; an object with \"entries\" is expected.");
            BodyText.RequireUtf8(JsonMarshal.GetRawUtf8Value(body.RootElement));
            var target = new ProduceTarget(context, producer, serializer, topic);
            var sent = new List<SentEntry>();
            foreach (var entry in Entries(body.RootElement, options.ProduceBatchMaximumEntries))
            {
                sent.Add(await SendAsync(target, entry));
                if (sent[^1].Problem is not null)
                    target.Sender.CountRejected();
            }
            await target.Sender.FlushAsync();
            await AnswerAsync(context, links.ClusterId, topic.Name, sent);
        }
        finally
        {
            reader.Release();
        }
    }

    private static List<(string Id, JsonElement Record)> Entries(JsonElement body, int most)
    {
        if (body.ValueKind != JsonValueKind.Object || !body.TryGetProperty("entries", out var entries)
            || entries.ValueKind != JsonValueKind.Array || entries.GetArrayLength() < 1 || entries.GetArrayLength() > most)
            throw new ProblemException(BatchError, $"\"entries\" must contain 1 to {most} records.");
        JsonBody.RequireDistinctFields(body);
        var found = new List<(string, JsonElement)>();
        var ids = new HashSet<string>(StringComparer.Ordinal);
        foreach (var entry in entries.EnumerateArray())
        {
            if (entry.ValueKind != JsonValueKind.Object || !entry.TryGetProperty("id", out var id)
                || id.ValueKind != JsonValueKind.String || id.GetString() is not { Length: > 0 and <= MaxIdChars } text)
                throw new ProblemException(BatchError, $"Each entry needs an \"id\" of 1 to {MaxIdChars} characters.");
            if (!ids.Add(text))
                throw new ProblemException(BatchError, $"The id '{text}' is given twice.");
            found.Add((text, entry));
        }
        return found;
    }

    private static async ValueTask<SentEntry> SendAsync(ProduceTarget target, (string Id, JsonElement Record) entry)
    {
        ParsedRecord record = default;
        try
        {
            record = ProduceRecordParser.Parse(entry.Record, besides: "id");
            if (record.IsPending)
                record = await target.ResolveAsync(record);
            var (key, value) = (PartSummary.Of(record.Key), PartSummary.Of(record.Value));
            var sent = await target.SendAsync(await target.ToRecordAsync(record));
            return new SentEntry(entry.Id, key, value, sent, null);
        }
        catch (ProblemException problem)
        {
            return new SentEntry(entry.Id, null, null, default, problem);
        }
        catch (InvalidOperationException error) when (InvalidText.IsIn(error))
        {
            return new SentEntry(entry.Id, null, null, default,
                InvalidText.Problem(StatusCodes.Status422UnprocessableEntity));
        }
        finally
        {
            record.Release();
        }
    }

    private static async Task AnswerAsync(HttpContext context, string clusterId, string topic, List<SentEntry> sent)
    {
        var successes = new ArrayBufferWriter<byte>();
        var failures = new ArrayBufferWriter<byte>();
        using var writer = new ProduceResultWriter(clusterId, topic);
        foreach (var one in sent)
        {
            try
            {
                if (one.Problem is not null)
                    throw one.Problem;
                var metadata = await one.Sent;
                Separate(successes);
                writer.Write(successes, metadata, one.Key, one.Value, one.Id);
            }
            catch (Exception error) when ((error as ProblemException ?? KafkaProblems.Explain(error)) is { } problem)
            {
                Separate(failures);
                writer.Write(failures, problem, one.Id);
            }
        }
        context.Response.StatusCode = StatusCodes.Status207MultiStatus;
        context.Response.ContentType = MediaTypes.Json;
        var output = context.Response.BodyWriter;
        output.Write("{\"successes\":["u8);
        output.Write(successes.WrittenSpan);
        output.Write("],\"failures\":["u8);
        output.Write(failures.WrittenSpan);
        output.Write("]}"u8);
        await output.FlushAsync(context.RequestAborted);
    }

    private readonly record struct SentEntry(string Id, PartSummary? Key, PartSummary? Value,
        ValueTask<RecordMetadata> Sent, ProblemException? Problem);

    private static void Separate(ArrayBufferWriter<byte> list)
    {
        if (list.WrittenCount > 0)
            list.Write(","u8);
    }
}
