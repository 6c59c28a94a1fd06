using System.Buffers;
using System.Threading.Channels;
using Platform.Api.Http;
using Platform.Api.RestProxy.Queues.Delivery;
using Platform.Api.RestProxy.Queues.State;
using Platform.Client;

namespace Platform.Api.RestProxy.Queues.Webhooks;

/// <summary>Receives the messages of a queue, posts them, and settles them, for one pusher.</summary>
/// <param name="queue">The queue, with its webhook.</param>
/// <param name="pusher">The id under which the messages are leased.</param>
/// <param name="breaker">The state of the endpoint.</param>
/// <param name="services">The services of the webhook's creator.</param>
/// <param name="options">The options of the proxy.</param>
internal sealed class WebhookSender(
    QueueDefinition queue, Guid pusher, CircuitBreaker breaker, IServiceProvider services, ApiOptions options)
    : IDisposable
{
    private const int MaxBatch = 500;
    private const int MaxProbeCandidates = 5_000;
    private const int FastBatchMs = 100;
    private const int ReceiveWaitMs = 1_000;

    /// <summary>How long a failure waits for others that would show it to be a part of an outage.</summary>
    private static readonly TimeSpan OutageDetectionTime = TimeSpan.FromMilliseconds(500);

    private static readonly TimeSpan RampCheckInterval = TimeSpan.FromMilliseconds(2);

    /// <summary>How long requests in flight may take when the sender stops.</summary>
    private static readonly TimeSpan DrainTimeout = TimeSpan.FromSeconds(3);

    private readonly int _concurrency = queue.Webhook!.MaxConcurrency;
    private readonly SemaphoreSlim _slots = new(queue.Webhook!.MaxConcurrency);
    private readonly WebhookClient _client = new(queue.Webhook!, options.WebhookTargets, options.Time);
    private readonly CancellationTokenSource _aborting = new();
    private readonly Channel<(long Id, Settlement How)> _settlements = Channel.CreateUnbounded<(long, Settlement)>();
    private readonly List<Push> _received = [];
    private readonly List<Task> _posts = [];
    private Task _probe = Task.CompletedTask;
    private int _batchSize;
    private long _receivedAtMs;
    private bool _probesWithNewest;
    private volatile bool _isGone;

    /// <summary>True once a receive has succeeded.</summary>
    public bool HasReceived { get; private set; }

    private long NowMs => options.Time.GetUtcNow().ToUnixTimeMilliseconds();

    /// <summary>Ends only with an exception. The messages that it still holds return with the next pusher.</summary>
    public async Task RunAsync(CancellationToken stopping)
    {
        var settling = SettleAsync();
        try
        {
            while (!_isGone && !settling.IsCompleted)
                await (breaker.IsPaused ? ProbeAsync(stopping) : StepAsync(stopping));
        }
        finally
        {
            _aborting.CancelAfter(DrainTimeout);
            await Background.WhenEnded(Task.WhenAll(_posts));
            _settlements.Writer.Complete();
            await settling;
        }
        throw new ProblemException(StatusCodes.Status410Gone,
            "The endpoint responded with HTTP 410. Set the webhook again to resume.");
    }

    public void Dispose()
    {
        _client.Dispose();
        _aborting.Dispose();
        _slots.Dispose();
    }

    private async Task StepAsync(CancellationToken stopping)
    {
        if (_received.Count == 0)
        {
            // Only a fast endpoint needs large batches. A slow one would leave them waiting here.
            var isFast = options.Time.SteadyMs() - _receivedAtMs < FastBatchMs;
            _batchSize = Math.Clamp(isFast ? _batchSize * 2 : _batchSize / 2, _concurrency, MaxBatch);
            await ReceiveAsync(_batchSize, onlyNew: false, stopping);
            return;
        }
        while (IsRampingUp())
            await Task.Delay(RampCheckInterval, options.Time, stopping);
        await _slots.WaitAsync(stopping);
        if (breaker.IsPaused || _isGone)
            _slots.Release();
        else
            _posts.Add(PostAsync(Take(0), isProbe: false));
    }

    private bool IsRampingUp() =>
        breaker.ConcurrencyAt(NowMs) is var allowed && allowed < _concurrency && _concurrency - _slots.CurrentCount >= allowed;

    // A run of messages that always fail looks like an outage. Probes therefore sample the messages after it.
    private async Task ProbeAsync(CancellationToken stopping)
    {
        var delayMs = Math.Max(breaker.NextProbeDelayMs(), breaker.RetryAfterMs - NowMs);
        var delay = Task.Delay(TimeSpan.FromMilliseconds(delayMs), options.Time, stopping);
        await Task.WhenAny(delay, _probe);
        if (!breaker.IsPaused)
            return;
        await delay;
        if (_received.Count < MaxProbeCandidates
            && _received.Sum(static push => (long)push.Request.Body.Length) < QueueLimits.MaxResponseBytes)
            await ReceiveAsync(MaxBatch, onlyNew: true, stopping);
        if (_received.Count == 0)
            await ReceiveAsync(maxRecords: 1, onlyNew: false, stopping);
        await _slots.WaitAsync(stopping);
        if (breaker.IsPaused && NowMs >= breaker.RetryAfterMs && ChooseProbe() is { } index)
            _posts.Add(_probe = PostAsync(Take(index), isProbe: true));
        else
            _slots.Release();
    }

    // A probe that hangs holds up only the messages that have hung before.
    private int? ChooseProbe()
    {
        var bySilences = Enumerable.Range(0, _received.Count).GroupBy(index => breaker.SilencesOf(_received[index].Request.Id));
        if (bySilences.MinBy(static group => group.Key) is not { } safest || (safest.Key > 0 && !_probe.IsCompleted))
            return null;
        _probesWithNewest = !_probesWithNewest;
        return _probesWithNewest ? safest.Last() : safest.ElementAt(Random.Shared.Next(safest.Count()));
    }

    private Push Take(int index)
    {
        var push = _received[index];
        _received.RemoveAt(index);
        return push;
    }

    private async Task ReceiveAsync(int maxRecords, bool onlyNew, CancellationToken stopping)
    {
        _posts.RemoveAll(static post => post.IsCompletedSuccessfully);
        // Its message would otherwise stay leased for as long as this pusher runs.
        if (_posts.Find(static post => post.IsFaulted) is { } faulted)
            await faulted;
        var receive = new PendingReceive(maxRecords, onlyNew ? 0 : ReceiveWaitMs, new Lease(0, pusher), options.Time)
        {
            TakesOnlyNew = onlyNew,
        };
        var messages = await services.GetRequiredService<QueueReceivers>().ReceiveAsync(queue, receive, stopping);
        stopping.ThrowIfCancellationRequested();
        var body = new ArrayBufferWriter<byte>();
        using var writer = new MessageWriter(body, queue, services);
        foreach (var message in messages)
        {
            body.ResetWrittenCount();
            await writer.WriteAsync(message, stopping);
            var record = MessageWriter.WithoutSecrets(message.Record);
            var request = WebhookRequest.Of(message.IdIn(queue), record, body.WrittenSpan, queue.Webhook!.SendsValue == true);
            _received.Add(new Push(message.Message, request));
        }
        _receivedAtMs = options.Time.SteadyMs();
        HasReceived = true;
    }

    // The caller has taken a slot.
    private async Task PostAsync(Push push, bool isProbe)
    {
        var request = new PushRequest(push.Request.Id, push.Message.Attempts, breaker.Successes);
        PushResult result;
        try
        {
            result = await _client.PostAsync(push.Request, _aborting.Token);
            breaker.Record(request, result, NowMs);
            if (result.Outcome == PushOutcome.Gone)
                _isGone = true;
        }
        finally
        {
            _slots.Release();
        }
        _settlements.Writer.TryWrite((push.Message.Id, await SettlementOfAsync(request, result, isProbe)));
    }

    private async ValueTask<Settlement> SettlementOfAsync(PushRequest request, PushResult result, bool isProbe)
    {
        if (result.Outcome == PushOutcome.Delivered)
            return new(SettleAction.Acknowledge);
        if (!isProbe && result.Outcome != PushOutcome.Invalid)
            await Task.Delay(OutageDetectionTime, options.Time);
        if (!breaker.CountsAsAttempt(request, result.Outcome))
        {
            var leastMs = result.RetryAfterMs ?? (result.IsRateLimited ? CircuitBreaker.RateLimitBackoffMs : 0);
            var delayMs = Math.Max(leastMs, breaker.BackoffOf(request.MessageId));
            return new(SettleAction.Release, delayMs, result.Error);
        }
        var exceedsBackoff = result.RetryAfterMs > queue.Policy.DelayAfter(request.Attempt, seed: 0);
        return new(SettleAction.Retry, exceedsBackoff ? result.RetryAfterMs : null, result.Error);
    }

    // Results that arrive during one append are stored with the next.
    private async Task SettleAsync()
    {
        var messages = services.GetRequiredService<QueueMessages>();
        while (await _settlements.Reader.WaitToReadAsync())
        {
            var batch = new List<(long Id, Settlement How)>();
            while (batch.Count < QueueLimits.MaxReceipts && _settlements.Reader.TryRead(out var settlement))
                batch.Add(settlement);
            var commands = batch.GroupBy(static one => one.How, static one => one.Id)
                .Select(static ids => new SettleMessages(ids.Key.Action, [.. ids], ids.Key.DelayMs, ids.Key.Error));
            await Task.WhenAll(commands.Select(command => messages.SettleAsync(queue, command)));
        }
    }

    private sealed record Push(QueueMessage Message, WebhookRequest Request);

    private readonly record struct Settlement(SettleAction Action, long? DelayMs = null, string? Error = null);
}
