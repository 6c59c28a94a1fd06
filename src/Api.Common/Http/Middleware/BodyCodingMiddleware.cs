using System.IO.Compression;
using System.IO.Pipelines;
using System.Text;
using Microsoft.Net.Http.Headers;

namespace Platform.Api.Http.Middleware;

/// <summary>
/// Undoes what a request says of its body: a compression (Content-Encoding), and a charset other than Unicode. What runs behind it
/// finds neither, so that a body which is read again, or sent on to another process, is not converted twice.
/// </summary>
internal sealed class BodyCodingMiddleware(RequestDelegate next)
{
    private const string Codings = "gzip, deflate, br";

    // UTF-8 and ASCII need no conversion. UTF-16 and UTF-32 show by their first bytes, which also tell the order of the others.
    private static readonly int[] Narrow = [65001, 20127];
    private static readonly int[] Wide = [1200, 1201, 12000, 12001];

    public Task InvokeAsync(HttpContext context)
    {
        var request = context.Request;
        // Nearly nobody names either, and parsing the type costs something.
        var isPlain = request.Headers.ContentEncoding.Count == 0
            && request.ContentType?.Contains("charset", StringComparison.OrdinalIgnoreCase) != true;
        return isPlain ? next(context) : DecodeAsync(context);
    }

    private async Task DecodeAsync(HttpContext context)
    {
        var sent = context.Request.Body;
        try
        {
            Decompress(context);
            await TranscodeAsync(context);
            await next(context);
        }
        finally
        {
            // Who refuses a body reads what is left of it as it was sent.
            context.Request.Body = sent;
        }
    }

    private static void Decompress(HttpContext context)
    {
        var request = context.Request;
        // The last one was applied last.
        foreach (var coding in request.Headers.ContentEncoding.ToString().Split(',', StringSplitOptions.TrimEntries).Reverse())
        {
            if (coding.Length > 0 && !coding.Equals("identity", StringComparison.OrdinalIgnoreCase))
                Replace(request, Decompressed(context, coding));
        }
        request.Headers.ContentEncoding = default;
    }

    private static Stream Decompressed(HttpContext context, string coding)
    {
        var body = context.Request.Body;
        switch (coding.ToLowerInvariant())
        {
            case "gzip" or "x-gzip":
                return new GZipStream(body, CompressionMode.Decompress, leaveOpen: true);
            case "deflate":
                return new ZLibStream(body, CompressionMode.Decompress, leaveOpen: true);
            case "br":
                return new BrotliStream(body, CompressionMode.Decompress, leaveOpen: true);
            default:
                context.Response.Headers.AcceptEncoding = Codings;
                throw new ProblemException(StatusCodes.Status415UnsupportedMediaType,
                    $"The Content-Encoding {coding} is not supported. Use {Codings}, or send the body uncompressed.");
        }
    }

    private static async Task TranscodeAsync(HttpContext context)
    {
        var request = context.Request;
        if (!MediaTypeHeaderValue.TryParse(request.ContentType, out var type) || !type.Charset.HasValue)
            return;
        var isText = type.Type.Equals("text", StringComparison.OrdinalIgnoreCase)
            || type.SubType.ToString().Contains("json", StringComparison.OrdinalIgnoreCase);
        if (!isText && context.GetEndpoint()?.Metadata.GetMetadata<TakesAnyBody>() is not null)
            return;
        var name = HeaderUtilities.RemoveQuotes(type.Charset).ToString();
        var encoding = EncodingOf(name);
        if (Wide.Contains(encoding.CodePage) && request.ContentLength != 0)
            Replace(request, await WideAsync(request.BodyReader, name, context.RequestAborted));
        else if (!Narrow.Contains(encoding.CodePage))
            Replace(request, Encoding.CreateTranscodingStream(
                request.Body, encoding, new UTF8Encoding(encoderShouldEmitUTF8Identifier: false), leaveOpen: true));
        type.Charset = default;
        request.ContentType = type.ToString();
    }

    private static async Task<Stream> WideAsync(PipeReader body, string charset, CancellationToken cancellation) =>
        await BodyText.BeginAsync(body, cancellation) is var text && text != body ? text.AsStream()
            : throw new ProblemException(StatusCodes.Status415UnsupportedMediaType,
                $"The Content-Type declares the charset {charset}, but the body is not encoded in it. Send UTF-8, and omit the charset.");

    private static Encoding EncodingOf(string name)
    {
        try
        {
            // Databases call it so, and so do people.
            if (name.Equals("utf8", StringComparison.OrdinalIgnoreCase))
                return Encoding.UTF8;
            return CodePagesEncodingProvider.Instance.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback)
                ?? Encoding.GetEncoding(name, EncoderFallback.ExceptionFallback, DecoderFallback.ExceptionFallback);
        }
        catch (Exception error) when (error is ArgumentException or NotSupportedException)
        {
            throw new ProblemException(StatusCodes.Status415UnsupportedMediaType,
                $"The charset {name} is unknown. Send UTF-8, or use a charset such as ISO-8859-1 or windows-1252.");
        }
    }

    // The length of the body is no longer known.
    private static void Replace(HttpRequest request, Stream body)
    {
        request.Body = body;
        request.ContentLength = null;
        request.Headers.TransferEncoding = "chunked";
    }
}
