using System.Net.WebSockets;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Reading;
using Platform.Api.Serialization;

namespace Platform.Api.RestProxy.V3.Consume;

/// <summary>Sends records as they come, until the client leaves, the read fails or the proxy shuts down.</summary>
internal sealed class RecordStreaming(HttpContext context, RecordReader reader, ConsumeQuery query)
{
    // Reverse proxies reject a response whose headers exceed a few kilobytes.
    private const int MaxHeaderChars = 2_048;

    // How often a quiet stream says that it lives, and looks for partitions that were added.
    private static readonly TimeSpan QuietTime = TimeSpan.FromSeconds(5);

    // How long a WebSocket's client has to confirm the close.
    private static readonly TimeSpan CloseTimeout = TimeSpan.FromSeconds(2);

    private readonly SchemaSerializer _serializer = context.RequestServices.GetRequiredService<SchemaSerializer>();
    private readonly TimeProvider _time = context.RequestServices.GetRequiredService<TimeProvider>();

    /// <param name="mediaType">The type of the stream; null for a WebSocket.</param>
    public async Task RunAsync(string? mediaType)
    {
        using var until = context.UntilAbortedOrStopping();
        if (reader.Position.ToString() is { Length: <= MaxHeaderChars } start)
            context.Response.Headers[ExtensionHeaders.StreamPosition] = start;
        if (mediaType is null)
        {
            await RunSocketAsync(until);
            return;
        }
        context.Response.SetStreamHeaders(mediaType);
        await context.Response.StartAsync(context.RequestAborted);
        using var lines = new LineSink(context.Response.BodyWriter, _serializer, query, mediaType);
        await PumpAsync(lines, until.Token);
    }

    private async Task RunSocketAsync(CancellationTokenSource until)
    {
        using var socket = await context.WebSockets.AcceptWebSocketAsync();
        using var closed = CancellationTokenSource.CreateLinkedTokenSource(context.RequestAborted);
        await using var onClosed = closed.Token.Register(until.Cancel);
        var closing = socket.WhenClosedAsync(closed);
        using var messages = new SocketSink(socket, _serializer, query);
        await PumpAsync(messages, until.Token);
        closed.CancelAfter(CloseTimeout);
        if (socket.State == WebSocketState.Open)
            await Client.Background.WhenEnded(socket.CloseOutputAsync(messages.CloseStatus, null, closed.Token));
        await closing;
    }

    private async Task PumpAsync(IRecordSink sink, CancellationToken cancellation)
    {
        try
        {
            try
            {
                await SendRecordsAsync(sink, cancellation);
            }
            catch (Exception error) when ((error as ProblemException ?? KafkaProblems.Explain(error)) is { } problem)
            {
                await sink.FailAsync(JsonSerializer.SerializeToUtf8Bytes(problem.ToResponse(), ErrorText.Readable), cancellation);
            }
        }
        catch (Exception error) when (error is OperationCanceledException or WebSocketException)
        {
            // The client has left, or the proxy is shutting down.
        }
    }

    private async Task SendRecordsAsync(IRecordSink sink, CancellationToken cancellation)
    {
        sink.WriteStart(reader.Position);
        await sink.FlushAsync(cancellation);
        var lastWrite = _time.GetTimestamp();
        while (true)
        {
            var polled = await reader.PollAsync(QuietTime, cancellation);
            foreach (var record in polled)
            {
                await _serializer.AuthorizeAsync(record, cancellation);
                reader.Position.Advance(record.TopicPartition.Partition, record.Offset + 1);
                if (!query.Filter.Matches(record, _serializer))
                    continue;
                await sink.WriteAsync(record, reader.Position, cancellation);
                lastWrite = _time.GetTimestamp();
            }
            reader.SkipHoles();
            if (polled.Count == 0 || _time.GetElapsedTime(lastWrite) >= QuietTime)
            {
                sink.WriteKeepalive(reader.Position);
                lastWrite = _time.GetTimestamp();
            }
            await sink.FlushAsync(cancellation);
            if (query.CommitsWhatIsSent && polled.Count > 0)
                await reader.Member!.CommitSentAsync(cancellation);
        }
    }
}
