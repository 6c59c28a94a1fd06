using System.Text.Json.Serialization.Metadata;

namespace Platform.Api.Http;

/// <summary>
/// Reads request bodies, and says with line and position what is wrong with one that is not the JSON expected.
/// </summary>
internal static class JsonBody
{
    /// <summary>Levels of nested objects and arrays in a request body.</summary>
    public const int MaxDepth = 64;

    private const int Unprocessable = StatusCodes.Status422UnprocessableEntity;

    /// <summary>Reads a body that must be there.</summary>
    /// <exception cref="ProblemException">400 for what is not JSON or of another type, 422 for an empty body, a field
    /// that is unknown or there twice, or null where none may be.</exception>
    public static async ValueTask<T> ReadAsync<T>(HttpContext context, int emptyBodyCode = Unprocessable) where T : class =>
        await ReadOptionalAsync<T>(context)
        ?? throw Empty(emptyBodyCode);

    /// <summary>Reads a body that is exactly one JSON value. The caller disposes the result.</summary>
    public static async ValueTask<JsonDocument> ReadDocumentAsync(HttpContext context)
    {
        var body = await ReadAllAsync(context);
        try
        {
            return IsBlank(body) ? throw Empty() : JsonDocument.Parse(body, new JsonDocumentOptions { MaxDepth = MaxDepth });
        }
        catch (JsonException error)
        {
            throw Explain(error);
        }
    }

    public static ProblemException Empty(int code = Unprocessable) =>
        ProblemException.WrongBody("Payload error. The request body is empty; a JSON object is expected.", code);

    /// <summary>Reads a body that may be missing.</summary>
    public static async ValueTask<T?> ReadOptionalAsync<T>(HttpContext context) where T : class
    {
        if (context.Request.ContentLength == 0 || context.Request.ContentLength is null && !HasChunks(context.Request))
            return null;
        var body = await ReadAllAsync(context);
        return IsBlank(body) ? null : Parse(body, context.JsonOf<T>());
    }

    private static bool HasChunks(HttpRequest request) => request.Headers.TransferEncoding.Count > 0
        || !request.Protocol.StartsWith("HTTP/1", StringComparison.Ordinal);

    /// <summary>The answer to a body beyond a limit.</summary>
    public static ProblemException TooLarge(long maxBytes) => new(StatusCodes.Status413PayloadTooLarge,
        string.Create(CultureInfo.InvariantCulture,
            $"The request body exceeds the limit of {maxBytes} bytes. Send less at a time, or raise max.body.bytes."));

    /// <summary>The answer to a field that is there twice, of which one would be lost without a word.</summary>
    public static ProblemException Repeated(string field) => new(Unprocessable, $"Field given twice: {field}");

    /// <summary>Refuses an object that has a field twice.</summary>
    public static void RequireDistinctFields(JsonElement item)
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var member in item.EnumerateObject())
        {
            if (!names.Add(member.Name))
                throw Repeated(member.Name);
        }
    }

    /// <summary>Words a JSON error; the position is where the reader stood.</summary>
    public static ProblemException Explain(JsonException error, long firstLine = 1)
    {
        const string unmapped = "The JSON property '";
        const string repeated = "Duplicate propert";
        const string tooDeep = "The maximum configured depth";
        if (error.Message.StartsWith(unmapped, StringComparison.Ordinal))
        {
            var name = error.Message[unmapped.Length..error.Message.IndexOf('\'', unmapped.Length)];
            return ProblemException.WrongBody($"Unrecognized field: {name}");
        }
        if (error.Message.StartsWith(repeated, StringComparison.Ordinal))
            return Repeated(error.Path?.TrimStart('$', '.') ?? "");
        if (Missing(error.Message) is { } missing)
            return ProblemException.WrongBody($"Missing required field: {missing}", StatusCodes.Status400BadRequest);
        var line = (error.LineNumber ?? 0) + firstLine;
        var column = (error.BytePositionInLine ?? 0) + 1;
        if (error.Message.StartsWith(tooDeep, StringComparison.Ordinal))
            return new ProblemException(StatusCodes.Status400BadRequest, string.Create(CultureInfo.InvariantCulture,
                $"The JSON at line {line}, byte {column} is nested deeper than the limit of {MaxDepth} levels. Send such data as a string or as binary."));
        var where = error.Path is { Length: > 1 } path ? $" in {path}" : "";
        return ProblemException.WrongBody(string.Create(CultureInfo.InvariantCulture,
            $"Malformed JSON at line {line}, byte {column}{where}: {Sentence(error.Message)}"), StatusCodes.Status400BadRequest);
    }

    private static T? Parse<T>(ReadOnlyMemory<byte> body, JsonTypeInfo<T> type) where T : class
    {
        try
        {
            return JsonSerializer.Deserialize(body.Span, RequestGuard.For(type));
        }
        catch (JsonException error)
        {
            throw Explain(error);
        }
    }

    /// <summary>The whole body, in UTF-8.</summary>
    /// <exception cref="ProblemException">413 when it is larger than <see cref="ApiOptions.MaxBodyBytes"/>, 400 when it is no
    /// text.</exception>
    public static async ValueTask<ReadOnlyMemory<byte>> ReadAllAsync(HttpContext context)
    {
        if (context.Features.Get<KeptBody>() is { } kept)
            return kept.Bytes;
        var body = await ReadBytesAsync(context, isText: true);
        BodyText.RequireUtf8(body.Span);
        return body;
    }

    /// <summary>The whole body. Text is converted to UTF-8 without a byte order mark, and other bytes are unchanged.</summary>
    /// <exception cref="ProblemException">413 when it is larger than <see cref="ApiOptions.MaxBodyBytes"/>.</exception>
    public static async ValueTask<ReadOnlyMemory<byte>> ReadBytesAsync(HttpContext context, bool isText)
    {
        var limit = context.RequestServices?.GetService<ApiOptions>()?.MaxBodyBytes ?? ApiOptions.DefaultMaxBodyBytes;
        if (context.Request.ContentLength > limit && context.Request.ContentLength > (limit = await LimitAsync(context, limit)))
            throw TooLarge(limit);
        using var buffer = new MemoryStream((int)(context.Request.ContentLength ?? 0));
        var reader = context.Request.BodyReader;
        if (isText)
            reader = await BodyText.BeginAsync(reader, context.RequestAborted);
        while (true)
        {
            var result = await BodyText.ReadAsync(reader, context.RequestAborted);
            var length = buffer.Length + result.Buffer.Length;
            var isTooLarge = length > limit && length > (limit = await LimitAsync(context, limit));
            if (!isTooLarge)
                foreach (var part in result.Buffer)
                    buffer.Write(part.Span);
            reader.AdvanceTo(result.Buffer.End);
            if (isTooLarge)
                throw TooLarge(limit);
            if (result.IsCompleted)
                break;
        }
        return buffer.GetBuffer().AsMemory(0, (int)buffer.Length);
    }

    /// <summary>How large the body of this request may be, when it is larger than most are.</summary>
    public static ValueTask<int> LimitAsync(HttpContext context, int usual) =>
        context.RequestServices?.GetService<IBodyLimits>()?.MaxBytesAsync(context) ?? new(usual);

    /// <summary>Keeps a body that was read, so that it can be read again.</summary>
    public static void Keep(HttpContext context, ReadOnlyMemory<byte> body) =>
        context.Features.Set(new KeptBody(body));

    private sealed record KeptBody(ReadOnlyMemory<byte> Bytes);

    private static bool IsBlank(ReadOnlyMemory<byte> body) => body.Span.IndexOfAnyExcept(" \t\r\n"u8) < 0;

    // Names of our types say nothing to a client.
    private static string? Missing(string message)
    {
        const string missing = "was missing required properties including: ";
        var at = message.IndexOf(missing, StringComparison.Ordinal);
        return at < 0 ? null : Sentence(message[(at + missing.Length)..]).TrimEnd('.').Replace("'", "", StringComparison.Ordinal);
    }

    // The framework appends its own path and position, counted from zero.
    private static string Sentence(string message)
    {
        if (message.StartsWith("The JSON value could not be converted to ", StringComparison.Ordinal))
            return "a value of another type is expected.";
        var end = message.IndexOf(" Path: ", StringComparison.Ordinal);
        if (end < 0)
            end = message.IndexOf(" LineNumber: ", StringComparison.Ordinal);
        return end < 0 ? message : message[..end];
    }
}
