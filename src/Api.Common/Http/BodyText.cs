using System.Buffers;
using System.IO.Pipelines;
using System.Text;
using System.Text.Unicode;
using Platform.Client;

namespace Platform.Api.Http;

/// <summary>
/// Request bodies as UTF-8. A charset that is named was converted before (BodyCodingMiddleware). What is not UTF-8
/// then is refused, since nobody could say which letters were meant.
/// </summary>
internal static class BodyText
{
    /// <summary>The body in UTF-8, without a byte-order mark.</summary>
    /// <exception cref="ProblemException">As <see cref="ReadAsync"/>.</exception>
    public static ValueTask<PipeReader> BeginAsync(PipeReader body, CancellationToken cancellation) =>
        ExplainAsync(UnicodeText.ToUtf8Async(body, isJson: true, cancellation));

    /// <summary>Reads on.</summary>
    /// <exception cref="ProblemException">400 when the body is not what its Content-Encoding or charset says.</exception>
    public static ValueTask<ReadResult> ReadAsync(PipeReader body, CancellationToken cancellation) =>
        ExplainAsync(body.ReadAsync(cancellation));

    /// <summary>Refuses what is not UTF-8.</summary>
    /// <exception cref="ProblemException">400, with the place.</exception>
    public static void RequireUtf8(ReadOnlySpan<byte> text, long firstLine = 1)
    {
        if (Utf8.IsValid(text))
            return;
        var at = 0;
        while (Rune.DecodeFromUtf8(text[at..], out _, out var length) == OperationStatus.Done)
            at += length;
        var line = text[..at].Count((byte)'\n') + firstLine;
        var column = at - text[..at].LastIndexOf((byte)'\n');
        throw new ProblemException(StatusCodes.Status400BadRequest, string.Create(CultureInfo.InvariantCulture,
            $"The text is not UTF-8: line {line}, byte {column} is 0x{text[at]:X2}. Send UTF-8, or name the charset, "
            + $"as in Content-Type: application/json; charset=windows-1252"));
    }

    private static async ValueTask<T> ExplainAsync<T>(ValueTask<T> reading)
    {
        try
        {
            return await reading;
        }
        catch (DecoderFallbackException)
        {
            throw new ProblemException(StatusCodes.Status400BadRequest,
                "The request body is not valid text in its declared or detected charset.");
        }
        catch (InvalidDataException error)
        {
            throw new ProblemException(StatusCodes.Status400BadRequest,
                $"The request body does not match its Content-Encoding: {error.Message}");
        }
    }
}
