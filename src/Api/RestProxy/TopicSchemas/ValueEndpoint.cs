using Platform.Api.Http;
using Platform.Api.RestProxy.V3.Records;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>The result of posting values. For one value, it has the record's place. For NDJSON, it has only count.</summary>
internal sealed record ProducedValues(
    int ErrorCode, string TopicName, int? PartitionId, long? Offset, DateTimeOffset? Timestamp, long? Count,
    string? ClusterId = null, ProduceResponseData? Key = null, ProduceResponseData? Value = null);

/// <summary><c>POST /v3/topics/{topic}/values</c>, whose body is the value itself.</summary>
internal static class ValueEndpoint
{
    public const string Description =
        "The body is the record's value: JSON, text (text/plain), or bytes (any other type). With application/x-ndjson, "
        + "each line is a record. If the topic has a schema, JSON is validated and encoded with it.";

    private enum BodyKind
    {
        Json,
        Lines,
        Text,
        Bytes,

        /// <summary>The request has no media type, or the one that curl adds by default.</summary>
        Unlabeled,
    }

    public static async Task PostAsync(HttpContext context, string topicName, string? key)
    {
        if (context.Request.Query.Keys.FirstOrDefault(name => !name.Equals(nameof(key), StringComparison.OrdinalIgnoreCase)) is { } unknown)
            throw ProblemException.Invalid($"The parameter '{unknown}' is unknown. Post to /records to set more than the key.");
        var encoder = new TopicEncoder(context, topicName);
        RecordPart? encodedKey = key is null ? null : await encoder.KeyAsync(key);
        var kind = KindOf(context.Request.ContentType);
        if (kind == BodyKind.Lines)
        {
            await new LineUpload(context, encoder, encodedKey).RunAsync();
            return;
        }
        var value = await ReadAsync(context, encoder, kind);
        await new TypedProduce(context, encoder).ProduceOneAsync(new(Partition: null, Headers: [], encodedKey, value, TimestampMs: null));
    }

    private static BodyKind KindOf(string? contentType) => MediaTypes.Essence(contentType).ToString().ToLowerInvariant() switch
    {
        "" or MediaTypes.Form => BodyKind.Unlabeled,
        MediaTypes.NdJson or "application/ndjson" or "application/jsonl" or "application/x-jsonlines" => BodyKind.Lines,
        MediaTypes.Json or "text/json" or [.., '+', 'j', 's', 'o', 'n'] => BodyKind.Json,
        var type when type.StartsWith("text/", StringComparison.Ordinal) => BodyKind.Text,
        var type when type.StartsWith("multipart/", StringComparison.Ordinal) =>
            throw Unsupported("A form's framing would become part of the value. Send the file itself, as with curl --data-binary @FILE"),
        _ => BodyKind.Bytes,
    };

    private static async Task<RecordPart> ReadAsync(HttpContext context, TopicEncoder encoder, BodyKind kind)
    {
        if (kind is BodyKind.Text or BodyKind.Bytes && encoder.HasValueSchema)
            throw Unsupported($"The topic {encoder.Topic} has a schema. Send JSON with the header Content-Type: {MediaTypes.Json}");
        if (kind == BodyKind.Bytes)
            return new RecordPart("BINARY", await JsonBody.ReadBytesAsync(context, isText: false));
        if (kind == BodyKind.Text)
            return new RecordPart("STRING", await JsonBody.ReadAllAsync(context));
        var body = await JsonBody.ReadBytesAsync(context, isText: true);
        if (body.IsEmpty)
            throw ProblemException.WrongBody("The request body is empty.", StatusCodes.Status400BadRequest);
        try
        {
            BodyText.RequireUtf8(body.Span);
            return await encoder.ValueAsync(body);
        }
        catch (Exception error) when (kind == BodyKind.Unlabeled && error is JsonException or ProblemException { Status: 400 })
        {
            throw Unsupported("The body is not JSON, so it needs a media type. Add the header Content-Type: "
                + $"{MediaTypes.Text}, {MediaTypes.NdJson} or {MediaTypes.OctetStream}");
        }
        catch (JsonException error)
        {
            var problem = JsonBody.Explain(error);
            throw new ProblemException(problem.ErrorCode,
                $"{problem.Message} Send one JSON value, or one on each line with Content-Type: {MediaTypes.NdJson}.");
        }
    }

    private static ProblemException Unsupported(string message) => new(StatusCodes.Status415UnsupportedMediaType, message + ".");
}
