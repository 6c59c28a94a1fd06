using System.Buffers;
using System.Text;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.V3.Records;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>Produces below /v3/topics. Any failure is an HTTP error, because generated clients throw only for a status.</summary>
internal sealed class TypedProduce(HttpContext context, TopicEncoder encoder)
{
    public const int MaxBatchRecords = 1_000;

    private readonly List<ParsedRecord> _parsed = [];

    public Task ProduceOneAsync(ParsedRecord record)
    {
        _parsed.Add(record);
        return SendAsync(prefix: "", suffix: "");
    }

    /// <summary>No record is sent unless all are valid.</summary>
    public async Task ProduceBatchAsync(JsonElement body)
    {
        foreach (var (index, item) in RecordsOf(body).Index())
        {
            try
            {
                _parsed.Add(await encoder.RecordAsync(item));
            }
            catch (ProblemException problem)
            {
                throw problem.In($"records[{index}]");
            }
        }
        await SendAsync(prefix: """{"data":[""", suffix: "]}");
    }

    private static JsonElement.ArrayEnumerator RecordsOf(JsonElement body)
    {
        if (body.ValueKind != JsonValueKind.Object || body.GetPropertyCount() != 1
            || !body.TryGetProperty("records", out var records) || records.ValueKind != JsonValueKind.Array)
            throw ProblemException.WrongBody("The body must be an object with one field, the array \"records\".");
        return records.GetArrayLength() is > 0 and <= MaxBatchRecords
            ? records.EnumerateArray()
            : throw ProblemException.Invalid($"A batch must contain 1 to {MaxBatchRecords} records.");
    }

    private async Task<List<ProducerRecord>> RecordsAsync(ProduceTarget target)
    {
        var records = new List<ProducerRecord>(_parsed.Count);
        foreach (var parsed in _parsed)
        {
            try
            {
                records.Add(await target.ToRecordAsync(parsed));
            }
            catch (ProblemException problem) when (_parsed.Count > 1)
            {
                throw problem.In($"records[{records.Count}]");
            }
        }
        return records;
    }

    private async Task SendAsync(string prefix, string suffix)
    {
        var clusterId = await context.RequestServices.GetRequiredService<ClusterGateway>().ClusterIdAsync(context.RequestAborted);
        var target = await encoder.OpenAsync(_parsed);
        var sent = new List<(Task<RecordMetadata> Result, PartSummary? Key, PartSummary? Value)>();
        foreach (var (record, parsed) in (await RecordsAsync(target)).Zip(_parsed))
        {
            sent.Add(((await target.SendAsync(record)).AsTask(), PartSummary.Of(parsed.Key), PartSummary.Of(parsed.Value)));
            parsed.Release();
        }
        await target.Sender.FlushAsync();
        Task all = Task.WhenAll(sent.Select(one => one.Result));
        await all.ConfigureAwait(ConfigureAwaitOptions.SuppressThrowing);
        ThrowIfFailed([.. sent.Select(one => one.Result)]);
        var body = new ArrayBufferWriter<byte>();
        using var writer = new ProduceResultWriter(clusterId, target.Topic);
        Encoding.UTF8.GetBytes(prefix, body);
        foreach (var (index, (result, key, value)) in sent.Index())
        {
            body.Write(index > 0 ? ","u8 : ""u8);
            writer.Write(body, await result, key, value);
        }
        Encoding.UTF8.GetBytes(suffix, body);
        await JsonAnswer.WriteAsync(context, body.WrittenSpan.ToArray(), MediaTypes.Json);
    }

    private void ThrowIfFailed(List<Task<RecordMetadata>> results)
    {
        var failed = results.FindIndex(result => result.IsFaulted);
        if (failed < 0 || encoder.Explain(results[failed].Exception!.InnerException!) is not { } problem)
            return;
        if (results.Count == 1)
            throw problem;
        var written = results.Count(result => result.IsCompletedSuccessfully);
        throw new ProblemException(problem.ErrorCode,
            $"records[{failed}]: {problem.Message.TrimEnd('.')}. {written} of the {results.Count} records were written.");
    }
}
