using Platform.Client.Security.Sasl;

namespace Platform.Client.Network;

/// <content>Logins: one before the connection is handed out, and further ones before the broker's session ends (KIP-368). Between the first
/// and the last request of a login the broker wants no others, so these wait, in order.</content>
public sealed partial class BrokerConnection
{
    // Brokers close a connection whose session has ended; Java's clients come back in the same part of it.
    private const double EarliestRenewal = 0.85;
    private const double LatestRenewal = 0.95;

    /// <summary>A timer accepts at most 49 days, but a token can last for years. Its session is renewed early.</summary>
    private const long MaxRenewalDelayMs = 30L * 24 * 60 * 60 * 1000;

    private readonly record struct Held(ProtocolWriter Frame, PendingRequest? Pending, TaskCompletionSource? Sent);

    private Queue<Held>? _held;
    private ITimer? _renewal;

    private async Task LogInAsync(ISaslCredential credential, CancellationToken cancellation)
    {
        var client = await credential.For(Endpoint.Host).BeginAsync(cancellation);
        var lifetimeMs = await SaslLogin.RunAsync(this, credential, client, cancellation);
        if (lifetimeMs > 0)
            ScheduleRenewal(credential, lifetimeMs);
    }

    /// <summary>As <see cref="SendAsync"/>, but without counting: those in flight may be waiting for it.</summary>
    internal async Task<TResponse> SendForLoginAsync<TResponse>(IRequest<TResponse> request, CancellationToken cancellation)
        where TResponse : IResponse, new()
    {
        var api = ApiKeys.Get(request.ApiKey);
        return (await Start(request, api, Versions.Pick(api), FrameOwner.Connection, default).WaitAsync(cancellation)).Response;
    }

    private void ScheduleRenewal(ISaslCredential credential, long lifetimeMs)
    {
        var share = EarliestRenewal + ((LatestRenewal - EarliestRenewal) * Background.NewRandom(_options.TimeProvider).NextDouble());
        var delay = TimeSpan.FromMilliseconds(Math.Min(lifetimeMs, MaxRenewalDelayMs) * share);
        var timer = _options.TimeProvider.CreateTimer(_ => _ = RenewAsync(credential), null, delay, Timeout.InfiniteTimeSpan);
        lock (_lock)
        {
            _renewal?.Dispose();
            _renewal = timer;
            if (_failure is not null)
                timer.Dispose();
        }
    }

    private async Task RenewAsync(ISaslCredential credential)
    {
        try
        {
            lock (_lock)
                _held = new();
            await LogInAsync(credential, CancellationToken.None);
            SendHeld();
        }
        catch (Exception e)
        {
            // What was in flight may have been done: the error of the next login is the one to believe.
            Close(new IOException($"reauthentication failed: {e.Message}", e));
        }
    }

    private bool MustWaitForLogin(ProtocolWriter frame, PendingRequest? pending, TaskCompletionSource? sent)
    {
        if (_held is null || pending?.Api.Key is ApiKey.SaslHandshake or ApiKey.SaslAuthenticate)
            return false;
        _held.Enqueue(new(frame, pending, sent));
        return true;
    }

    private void SendHeld()
    {
        var mustPump = false;
        lock (_lock)
        {
            while (_held is not null && _held.TryDequeue(out var next))
                mustPump |= AddFrame(next.Frame, next.Pending, next.Sent);
            _held = null;
        }
        if (mustPump)
            _ = _sendQueue.PumpAsync();
    }

    private void EndLogins(KafkaException reason)
    {
        _renewal?.Dispose();
        foreach (var (frame, pending, sent) in Interlocked.Exchange(ref _held, null) ?? [])
        {
            frame.Dispose();
            pending?.Fail(reason);
            sent?.TrySetException(reason);
        }
    }
}
