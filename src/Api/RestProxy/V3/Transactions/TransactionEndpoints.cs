using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.V3.Records;
using Platform.Api.Serialization;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.V3.Transactions;

/// <summary>
/// Transactions over HTTP: one request is one transaction, which is committed before it is answered. So nothing is left
/// open by a client that goes away, and no state binds a client to a proxy. With an Idempotency-Key a request may be
/// repeated without a second transaction.
/// </summary>
internal static class TransactionEndpoints
{
    /// <summary>Records of one transaction, and offsets of one.</summary>
    public const int MaxItems = 1_000;

    public static void MapTransactions(this RouteGroupBuilder v3) =>
        v3.MapPost("/{clusterId}/transactions", RunAsync).WithName("commitTransaction")
            .WithTags("Transactions (v3)").Takes<TransactionRequest>().WithMetadata(OwnIdempotency.WithPlan)
            .WithSummary("Produce records and commit consumer group offsets in one transaction");

    private static async Task<V3Answer<TransactionResponse>> RunAsync(HttpContext context, ClusterGateway gateway,
        RecordProducer metadata, SchemaSerializer serializer, TransactionalProducers producers, string clusterId)
    {
        var links = await ResourceLinks.ForAsync(context, gateway, clusterId);
        using var body = await ReadAsync(context);
        JsonBody.RequireDistinctFields(body.RootElement);
        var records = await RecordsAsync(body.RootElement, context, metadata, serializer);
        var offsets = Offsets(body.RootElement);
        if (records.Count + offsets.Count == 0)
            throw ProblemException.Invalid("The transaction is empty: specify \"records\", \"offsets\", or both.");
        var run = new TransactionRun(links.ClusterId, records, offsets);
        return new(KeyedRequest.Of(context) is { } keyed
            ? await run.CommitOnceAsync(producers, keyed, gateway.Admin.Cluster, context.JsonOf<TransactionResponse>())
            : await run.CommitAsync(producers, context.RequestAborted));
    }

    private static async Task<JsonDocument> ReadAsync(HttpContext context)
    {
        try
        {
            var document = JsonDocument.Parse(await JsonBody.ReadAllAsync(context));
            if (document.RootElement.ValueKind == JsonValueKind.Object)
                return document;
            document.Dispose();
            throw ProblemException.Invalid("The body must be a JSON object with \"records\" and \"offsets\".");
        }
        catch (JsonException error)
        {
            throw new ProblemException(StatusCodes.Status400BadRequest, $"The body is not valid JSON: {error.Message}");
        }
    }

    private static async Task<List<ProducerRecord>> RecordsAsync(
        JsonElement body, HttpContext context, RecordProducer metadata, SchemaSerializer serializer)
    {
        var records = new List<ProducerRecord>();
        foreach (var item in Items(body, "records"))
        {
            var name = Text(item, "topic_name", $"records[{records.Count}]");
            var topic = await RecordEndpoints.TopicAsync(metadata, name, partition: 0, context.RequestAborted);
            var target = new ProduceTarget(context, metadata, serializer, topic);
            var record = await target.ResolveAsync(ProduceRecordParser.Parse(item, besides: "topic_name"));
            records.Add(await target.ToRecordAsync(record));
        }
        return records;
    }

    private static Dictionary<string, Dictionary<TopicPartition, OffsetAndMetadata>> Offsets(JsonElement body)
    {
        var groups = new Dictionary<string, Dictionary<TopicPartition, OffsetAndMetadata>>(StringComparer.Ordinal);
        var number = 0;
        foreach (var item in Items(body, "offsets"))
        {
            var where = $"offsets[{number++}]";
            JsonBody.RequireDistinctFields(item);
            var group = Text(item, "consumer_group_id", where);
            var partition = new TopicPartition(
                Text(item, "topic_name", where), (int)Number(item, "partition_id", where, int.MaxValue));
            var metadata = item.TryGetProperty("metadata", out _) ? Text(item, "metadata", where) : "";
            if (!groups.TryGetValue(group, out var positions))
                groups[group] = positions = [];
            if (!positions.TryAdd(partition, new OffsetAndMetadata(Number(item, "offset", where), Metadata: metadata)))
                throw ProblemException.Invalid($"{where}: {partition} of group {group} is given twice.");
        }
        return groups;
    }

    private static IEnumerable<JsonElement> Items(JsonElement body, string name)
    {
        if (!body.TryGetProperty(name, out var items) || items.ValueKind == JsonValueKind.Null)
            return [];
        if (items.ValueKind != JsonValueKind.Array || items.GetArrayLength() > MaxItems)
            throw ProblemException.Invalid($"\"{name}\" must be a list of at most {MaxItems} objects.");
        var all = items.EnumerateArray().ToList();
        return all.TrueForAll(item => item.ValueKind == JsonValueKind.Object) ? all
            : throw ProblemException.Invalid($"\"{name}\" must be a list of objects.");
    }

    private static string Text(JsonElement item, string field, string where) =>
        item.TryGetProperty(field, out var text) && text.ValueKind == JsonValueKind.String
            && text.GetString() is { Length: > 0 } found
            ? found : throw ProblemException.Invalid($"{where}: \"{field}\" is missing.");

    private static long Number(JsonElement item, string field, string where, long max = long.MaxValue) =>
        item.TryGetProperty(field, out var number) && number.ValueKind == JsonValueKind.Number
            && number.TryGetInt64(out var found) && found >= 0 && found <= max
            ? found : throw ProblemException.Invalid($"{where}: \"{field}\" must be a number from 0 to {max}.");
}
