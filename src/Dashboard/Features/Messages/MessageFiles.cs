using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.AspNetCore.Http.HttpResults;
using Microsoft.AspNetCore.Routing;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Records;
using Platform.Dashboard.Records.Export;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Dashboard.Shared;
using Platform.Operations.Records;

namespace Platform.Dashboard.Features.Messages;

/// <summary>Messages as files: what a search finds, and a key or value that is too long for a page.</summary>
internal static class MessageFiles
{
    private const string Topic = "/topics/{topic}";
    private const long MaxRecords = 10_000_000;

    public static void MapMessageFiles(this IEndpointRouteBuilder pages)
    {
        var routes = pages.MapGroup("").AddEndpointFilter(CheckAsync);
        routes.MapGet($"{Topic}/export/{{format}}", ExportAsync);
        routes.MapGet($"{Topic}/messages/{{partition:int}}/{{offset:long}}/key", (string topic, int partition, long offset, RecordScanner scanner,
            CancellationToken cancellation) => ReadPartAsync(topic, partition, offset, "key", scanner, cancellation));
        routes.MapGet($"{Topic}/messages/{{partition:int}}/{{offset:long}}/value", (string topic, int partition, long offset, RecordScanner scanner,
            CancellationToken cancellation) => ReadPartAsync(topic, partition, offset, "value", scanner, cancellation));
    }

    private static ValueTask<object?> CheckAsync(EndpointFilterInvocationContext context, EndpointFilterDelegate next) =>
        context.HttpContext.RequestServices.GetRequiredService<Viewer>().WhyNotRead() is { } reason
            ? ValueTask.FromResult<object?>(Results.Text($"{reason}\n", statusCode: StatusCodes.Status403Forbidden)) : next(context);

    // Nothing is held back: the file begins with the first message that is found.
    private static async Task<IResult> ExportAsync(string topic, string format, HttpRequest request, RecordScanner scanner, IRecordSource source)
    {
        try
        {
            // All that is found, whichever page of it somebody looks at.
            var query = MessageQuery.Parse(request.QueryString.Value ?? "") with { Next = "" };
            if (ExportFormat.Find(format, query.ColumnPaths()) is not { } kind)
                return Results.NotFound();
            // A file has all of it, however long that takes.
            var wanted = query.ToRequest(topic) with { MaxTime = null };
            // Once the download has begun, an error can no longer be explained.
            foreach (var (partition, range) in await source.RangesAsync(topic, wanted.Partitions, request.HttpContext.RequestAborted))
            {
                if (range is null)
                    throw RecordExport.Incomplete(topic, partition, "the partition is offline");
            }
            return Results.Stream(to => WriteAsync(new RecordExport(scanner), wanted, kind, to, request.HttpContext),
                kind.ContentType, $"{topic}.{kind.Extension}");
        }
        catch (InputException error)
        {
            return Results.Text($"{error.Message}\n", statusCode: StatusCodes.Status400BadRequest);
        }
        catch (KafkaException error)
        {
            return Results.Text($"{error.Message}\n", statusCode: error.Code == ErrorCode.UnknownTopicOrPartition
                ? StatusCodes.Status404NotFound : StatusCodes.Status503ServiceUnavailable);
        }
    }

    // A file that ends early must not look whole: the connection is cut, and the browser says that the download failed.
    private static async Task WriteAsync(RecordExport export, ScanRequest wanted, ExportFormat kind, Stream to, HttpContext context)
    {
        try
        {
            await export.WriteAsync(wanted, kind, MaxRecords, to, context.RequestAborted);
        }
        catch (KafkaException)
        {
            context.Abort();
        }
        catch (OperationCanceledException) when (context.RequestAborted.IsCancellationRequested)
        {
            return;                                     // nobody waits for the rest
        }
    }

    private static async Task<IResult> ReadPartAsync(
        string topic, int partition, long offset, string part, RecordScanner scanner, CancellationToken cancellation)
    {
        var request = new ScanRequest(topic, ScanStart.At(offset)) { Partitions = [partition], MaxRecords = 1 };
        var page = await scanner.ReadAsync(request, record => (record.Offset, Bytes: BytesOf(part == "key" ? record.Key : record.Value)),
            cancellation: cancellation);
        return page.Items is [var found] && found.Offset == offset && found.Bytes is { } bytes
            ? Results.File(bytes, "application/octet-stream", string.Create(CultureInfo.InvariantCulture, $"{topic}-{partition}-{offset}-{part}"))
            : Results.NotFound();
    }

    // Of what is masked, that which may be seen.
    private static byte[]? BytesOf(ContentView content) => (content.IsMasked ? content.Content.Bytes : content.RawBytes)?.ToArray();
}
