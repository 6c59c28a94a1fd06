using System.Buffers;
using System.IO.Pipelines;
using Platform.Api.Http;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.V3;
using Platform.Api.RestProxy.V3.Records;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>
/// Produces each line of an NDJSON body while the body arrives, in bounded memory. It stops at the first line that
/// fails, and reports what was stored.
/// </summary>
internal sealed class LineUpload(HttpContext context, TopicEncoder encoder, RecordPart? key)
{
    private const int MaxInFlightRecords = 20_000;
    private const int MaxInFlightBytes = 8 << 20;

    private readonly Queue<(ValueTask<RecordMetadata> Result, long Line, int Bytes)> _inFlight = new();

    // With an Idempotency-Key, no record is sent before the last line has been read.
    private readonly bool _hasKey = KeyedRequest.Of(context) is not null;
    private int _maxLineBytes = context.RequestServices.GetRequiredService<ApiOptions>().MaxBodyBytes;
    private ProduceTarget? _target;
    private long _inFlightBytes;

    // The number of the line that is being read.
    private long _line = 1;
    private long _stored;
    private long _storedAfterFailure;
    private (long Line, ProblemException Problem)? _failure;

    public async Task RunAsync()
    {
        RecordEndpoints.AllowEndlessBody(context);
        try
        {
            await SendLinesAsync();
        }
        catch (ProblemException problem) when (_hasKey)
        {
            throw new ProblemException(problem.ErrorCode, $"Line {_line}: {problem.Message.TrimEnd('.')}. No record was stored.");
        }
        catch (Exception error) when ((error as ProblemException ?? encoder.Explain(error)) is { } problem)
        {
            _failure ??= (_line, problem);
        }
        if (_target is not null)
            await _target.Sender.FlushAsync();
        while (_inFlight.Count > 0)
            await AwaitOldestAsync();
        if (_failure is var (line, cause))
            throw new ProblemException(cause.ErrorCode, $"Line {line}: {cause.Message.TrimEnd('.')}. {DescribeStored()}");
        var result = new ProducedValues(StatusCodes.Status200OK, encoder.Topic, PartitionId: null, Offset: null, Timestamp: null, _stored);
        await new V3Answer<ProducedValues>(result).ExecuteAsync(context);
    }

    private string DescribeStored() => _storedAfterFailure == 0
        ? $"The {_stored} records before this line were stored, and none after it."
        : $"The {_stored - _storedAfterFailure} records before this line were stored, and {_storedAfterFailure} after it.";

    private async Task SendLinesAsync()
    {
        using var until = context.UntilAbortedOrStopping();
        var reader = await BodyText.BeginAsync(context.Request.BodyReader, context.RequestAborted);
        // The bytes at the start of the buffer that are known to contain no line break.
        var searched = 0L;
        while (_failure is null)
        {
            var read = await ReadAsync(reader, until.Token);
            var rest = read.Buffer;
            try
            {
                while (_failure is null && rest.Slice(searched).PositionOf((byte)'\n') is { } end)
                {
                    await SendAsync(rest.Slice(0, end));
                    rest = rest.Slice(rest.GetPosition(1, end));
                    searched = 0;
                    _line++;
                }
                if (read.IsCompleted)
                {
                    await SendAsync(_failure is null ? rest : default);
                    return;
                }
                searched = rest.Length;
                await RequireLineFitsAsync(_failure is null ? searched : 0);
            }
            finally
            {
                reader.AdvanceTo(rest.Start, rest.End);
            }
        }
    }

    private async ValueTask<ReadResult> ReadAsync(PipeReader reader, CancellationToken until)
    {
        try
        {
            until.ThrowIfCancellationRequested();
            return await BodyText.ReadAsync(reader, until);
        }
        catch (OperationCanceledException) when (!context.RequestAborted.IsCancellationRequested)
        {
            throw context.WhyStopped();
        }
    }

    private async ValueTask RequireLineFitsAsync(long bytes)
    {
        if (bytes <= _maxLineBytes)
            return;
        _maxLineBytes = await JsonBody.LimitAsync(context, _maxLineBytes);
        if (bytes > _maxLineBytes)
            throw new ProblemException(StatusCodes.Status413PayloadTooLarge, $"The line exceeds {_maxLineBytes} bytes (max.body.bytes)");
    }

    private async ValueTask SendAsync(ReadOnlySequence<byte> line)
    {
        await RequireLineFitsAsync(line.Length);
        var json = (line.IsSingleSegment ? line.First : line.ToArray()).Trim(" \t\r"u8);
        // Files that were concatenated each bring their byte order mark.
        if (json.Span.StartsWith("\ufeff"u8))
            json = json["\ufeff"u8.Length..];
        if (json.IsEmpty)
            return;
        var record = new ParsedRecord(Partition: null, Headers: [], key, await EncodeAsync(json), TimestampMs: null);
        if (_hasKey && _inFlight.Count == KeyedSender.MaxRecords)
        {
            throw new ProblemException(StatusCodes.Status413PayloadTooLarge,
                $"A request with an {IdempotencyMiddleware.Header} can have at most {KeyedSender.MaxRecords} records");
        }
        _target ??= await encoder.OpenAsync([record]);
        _inFlight.Enqueue((await _target.SendAsync(await _target.ToRecordAsync(record)), _line, json.Length));
        _inFlightBytes += json.Length;
        while (!_hasKey && _inFlight.TryPeek(out var oldest)
            && (oldest.Result.IsCompleted || _inFlight.Count >= MaxInFlightRecords || _inFlightBytes >= MaxInFlightBytes))
            await AwaitOldestAsync();
    }

    private async ValueTask<RecordPart> EncodeAsync(ReadOnlyMemory<byte> json)
    {
        try
        {
            BodyText.RequireUtf8(json.Span, _line);
            return await encoder.ValueAsync(json);
        }
        catch (JsonException error)
        {
            var problem = JsonBody.Explain(error, _line);
            // curl -d removes the line breaks of a file.
            var hint = _line == 1 ? " Each value needs a line of its own; with curl, use --data-binary." : "";
            throw new ProblemException(problem.ErrorCode, problem.Message + hint);
        }
    }

    private async ValueTask AwaitOldestAsync()
    {
        var (result, line, bytes) = _inFlight.Dequeue();
        _inFlightBytes -= bytes;
        try
        {
            await result;
            _stored++;
            _storedAfterFailure += line > _failure?.Line ? 1 : 0;
        }
        catch (Exception error) when (encoder.Explain(error) is { } problem)
        {
            if (_failure is null || line < _failure.Value.Line)
                _failure = (line, problem);
        }
    }
}
