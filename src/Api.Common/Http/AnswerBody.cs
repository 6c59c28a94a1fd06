using System.IO.Compression;
using Microsoft.Net.Http.Headers;

namespace Platform.Api.Http;

/// <summary>Writes a body that is there as a whole: with its length, and compressed when a client that reads takes it so.</summary>
internal static class AnswerBody
{
    /// <summary>A shorter body fits into a few packets, and compressing it costs more than it saves.</summary>
    public const int MinCompressedBytes = 4 * 1024;

    private const string Gzip = "gzip";

    public static async Task WriteAsync(HttpContext context, ReadOnlyMemory<byte> body)
    {
        var response = context.Response;
        if (body.Length >= MinCompressedBytes && HttpMethods.IsGet(context.Request.Method))
        {
            response.Headers.Append(HeaderNames.Vary, HeaderNames.AcceptEncoding);
            if (TakesGzip(context.Request))
            {
                body = Compress(body.Span);
                response.Headers.ContentEncoding = Gzip;
                // The bytes are others than without compression, the answer is the same.
                if (response.Headers.ETag is [{ } tag] && tag.StartsWith('"'))
                    response.Headers.ETag = $"W/{tag}";
            }
        }
        response.ContentLength = body.Length;
        await response.Body.WriteAsync(body, context.RequestAborted);
    }

    private static bool TakesGzip(HttpRequest request) => request.Headers.AcceptEncoding.Count > 0
        && request.GetTypedHeaders().AcceptEncoding.Any(one => one.Value == Gzip && one.Quality != 0);

    private static ReadOnlyMemory<byte> Compress(ReadOnlySpan<byte> body)
    {
        using var compressed = new MemoryStream(body.Length / 4);
        using (var gzip = new GZipStream(compressed, CompressionLevel.Fastest, leaveOpen: true))
            gzip.Write(body);
        return compressed.GetBuffer().AsMemory(0, (int)compressed.Length);
    }
}
