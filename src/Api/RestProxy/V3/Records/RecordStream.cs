using System.IO.Pipelines;
using System.Runtime.InteropServices;
using System.Threading.Channels;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.RestProxy.Idempotency;
using Platform.Client.Producing;

namespace Platform.Api.RestProxy.V3.Records;

/// <summary>
/// Serves one produce request. Records are sent in the order in which they arrive, and answered in that order as they
/// are acknowledged; the answer begins with the first acknowledgement, while the body may still be under way.
/// </summary>
internal sealed class RecordStream(HttpContext context, ProduceTarget target, string clusterId, StreamLimits limits)
    : IDisposable
{
    /// <summary>
    /// Records of one stream that were sent and not yet answered; beyond that the body is not read on.
    /// </summary>
    public const int MaxUnanswered = 1_000;

    /// <summary>Bytes of their keys and values; a record beyond it waits until it is the only one.</summary>
    public const int MaxInFlightBytes = 4 * 1024 * 1024;

    private readonly JsonObjectReader _reader = new(context.Request.BodyReader, limits.MaxRecordBytes, usual => JsonBody.LimitAsync(context, usual));
    private readonly ProduceResultWriter _writer = new(clusterId, target.Topic);
    private readonly InFlightBytes _inFlight = new(MaxInFlightBytes);
    private readonly StreamLifetime _lifetime = new(limits);
    private readonly bool _hasKey = target.Sender is KeyedSender;

    // A body of unknown length may never end, so a shutdown does not wait for it.
    private readonly CancellationTokenSource? _untilStopping =
        context.Request.ContentLength is null ? context.UntilAbortedOrStopping() : null;

    private CancellationToken Aborted => context.RequestAborted;

    private PipeWriter Output => context.Response.BodyWriter;

    public async Task RunAsync()
    {
        // What is wrong before the first record was sent becomes the status of the whole answer.
        using var first = await ReadAsync() ?? throw JsonBody.Empty();
        context.Response.ContentType = MediaTypes.Json;
        var sent = await SendAsync(first);
        if (_hasKey)
        {
            await SendTogetherAsync(sent);
            return;
        }
        if (_reader.IsAtEnd)
        {
            await AnswerAsync(sent);
            // A flush would send the end of the chunked body in a packet of its own.
            await context.Response.CompleteAsync();
            return;
        }
        context.Response.SetStreamHeaders(MediaTypes.Json);
        var unanswered = Channel.CreateBounded<Unanswered>(new BoundedChannelOptions(MaxUnanswered)
        {
            SingleReader = true,
            SingleWriter = true,
        });
        await Task.WhenAll(SendAllAsync(sent, unanswered.Writer), AnswerAllAsync(unanswered.Reader));
    }

    public void Dispose()
    {
        _reader.Release();
        _writer.Dispose();
        _lifetime.Dispose();
        _untilStopping?.Dispose();
    }

    private async Task SendAllAsync(Unanswered first, ChannelWriter<Unanswered> unanswered)
    {
        try
        {
            await unanswered.WriteAsync(first, Aborted);
            while (await ReadAsync() is { } json)
            {
                using (json)
                    await unanswered.WriteAsync(await SendAsync(json), Aborted);
            }
        }
        catch (ProblemException problem)
        {
            // Malformed JSON: where the next record begins is not known, so the stream ends with this answer.
            await unanswered.WriteAsync(Unanswered.Refused(problem), Aborted);
        }
        finally
        {
            unanswered.Complete();
        }
    }

    // With an Idempotency-Key, the whole body is in memory, and all records are needed before the first is sent.
    private async Task SendTogetherAsync(Unanswered first)
    {
        List<Unanswered> all = [first];
        try
        {
            while (all.Count <= KeyedSender.MaxRecords && await _reader.ReadAsync(Aborted) is { } json)
            {
                using (json)
                    all.Add(await SendAsync(json));
            }
        }
        catch (ProblemException malformed)
        {
            all.Add(Unanswered.Refused(malformed));
        }
        if (all.Count > KeyedSender.MaxRecords)
        {
            throw new ProblemException(StatusCodes.Status413PayloadTooLarge, $"A request with an {IdempotencyMiddleware.Header} "
                + $"exceeds the limit of {KeyedSender.MaxRecords} records. Send several requests.");
        }
        await target.Sender.FlushAsync();
        foreach (var one in all)
            await AnswerAsync(one);
        await Output.FlushAsync(Aborted);
    }

    // Null at the end of the body, and when the stream has been open for too long.
    private async ValueTask<JsonDocument?> ReadAsync()
    {
        var cancellation = _untilStopping?.Token ?? Aborted;
        using var either = _lifetime.Closing.CanBeCanceled
            ? CancellationTokenSource.CreateLinkedTokenSource(cancellation, _lifetime.Closing)
            : null;
        try
        {
            cancellation = either?.Token ?? cancellation;
            cancellation.ThrowIfCancellationRequested();
            return await _reader.ReadAsync(cancellation);
        }
        catch (OperationCanceledException) when (!Aborted.IsCancellationRequested)
        {
            if (_lifetime.Closing.IsCancellationRequested)
                return null;
            throw context.WhyStopped(" Send the records without a result again.");
        }
    }

    private async Task AnswerAllAsync(ChannelReader<Unanswered> unanswered)
    {
        while (await unanswered.WaitToReadAsync(Aborted))
        {
            while (unanswered.TryRead(out var next))
            {
                // A client that sends one record and waits must get its answer: flush before waiting for Kafka.
                if (!next.Sent.IsCompleted)
                    await Output.FlushAsync(Aborted);
                await AnswerAsync(next);
                _inFlight.Release(next.Bytes);
            }
            await Output.FlushAsync(Aborted);
        }
    }

    // Only a record with a schema has to wait, and those behind it with it: the order of a stream is kept.
    private async ValueTask<Unanswered> SendAsync(JsonDocument json)
    {
        if (_lifetime.Refusal() is { } refusal)
            return Reject(refusal);
        ParsedRecord record = default;
        try
        {
            BodyText.RequireUtf8(JsonMarshal.GetRawUtf8Value(json.RootElement));
            record = ProduceRecordParser.Parse(json.RootElement);
            if (record.IsPending)
                record = await target.ResolveAsync(record);
            var whole = await target.ToRecordAsync(record);
            var (key, value) = (PartSummary.Of(record.Key), PartSummary.Of(record.Value));
            // Nothing behind this line refuses the record, so that what is taken here is given back with its answer.
            if (!_hasKey)
                await _inFlight.TakeAsync(Unanswered.BytesOf(key, value), Aborted);
            return new Unanswered(await target.SendAsync(whole), key, value, null);
        }
        catch (ProblemException problem)
        {
            return Reject(problem);
        }
        catch (InvalidOperationException error) when (InvalidText.IsIn(error))
        {
            return Reject(InvalidText.Problem(StatusCodes.Status422UnprocessableEntity));
        }
        finally
        {
            record.Release();
        }
    }

    private Unanswered Reject(ProblemException problem)
    {
        target.Sender.CountRejected();
        return Unanswered.Refused(problem);
    }

    private async ValueTask AnswerAsync(Unanswered one)
    {
        Exception? failure = one.Problem;
        try
        {
            if (failure is null)
                _writer.Write(Output, await one.Sent, one.Key, one.Value);
        }
        catch (Exception error) when (KafkaProblems.Explain(error) is not null)
        {
            failure = error;
        }
        if (failure is not null)
            _writer.Write(Output, failure as ProblemException ?? KafkaProblems.Explain(failure)!);
    }

    // The bytes of the record are in the producer's batch by now. Holding them here too would keep them until the answer.
    private readonly record struct Unanswered(ValueTask<RecordMetadata> Sent, PartSummary? Key, PartSummary? Value,
        ProblemException? Problem)
    {
        public int Bytes => BytesOf(Key, Value);

        public static Unanswered Refused(ProblemException problem) => new(default, null, null, problem);

        public static int BytesOf(PartSummary? key, PartSummary? value) => (key?.Size ?? 0) + (value?.Size ?? 0);
    }
}
