using System.Buffers.Binary;
using System.Security.Cryptography;
using System.Text;
using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Api.Security;
using Platform.Client;

namespace Platform.Api.RestProxy.Idempotency;

/// <summary>Ends a request whose key has a response by now. The middleware sends that response.</summary>
internal sealed class KeyCompletedException() : Exception("Another request with the same key has completed.");

/// <summary>One request with an Idempotency-Key, and the claim under which it runs.</summary>
internal sealed class KeyedRequest(IdempotencyLog log, string caller, UInt128 id, long digest)
{
    private static readonly TopicCodec Codec = new(KeyPayloadJson.Default);

    private long _claimOffset = KeyState.NoOffset;

    /// <summary>Whether this request has written the claim, rather than continuing that of another request.</summary>
    public bool OwnsClaim { get; private set; }

    public bool HasClaim => _claimOffset != KeyState.NoOffset;

    /// <summary>Set by an endpoint whose plan has run completely. It is called once the response is stored.</summary>
    public Action? OnResponseStored { get; set; }

    /// <summary>The state of the key as far as this process has read.</summary>
    /// <exception cref="ProblemException">422 if the key belongs to a different request.</exception>
    public KeyState? State => log.Find(id) is not { } state ? null : state.RequestDigest == digest ? state
        : throw ProblemException.Invalid(
            $"The {IdempotencyMiddleware.Header} was already used with a different body or query. Use a new key.");

    /// <summary>Null for a request without a key.</summary>
    public static KeyedRequest? Of(HttpContext context) => context.Features.Get<KeyedRequest>();

    public static KeyedRequest Create(IdempotencyLog log, HttpContext context, string key, ReadOnlySpan<byte> body)
    {
        // Without authentication, the header still separates the callers of a gateway. Their tokens can be renewed.
        var header = context.Request.Headers.Authorization.ToString();
        var caller = LoggedInAs.NameOf(context) ?? CallerCredentials.Read(header, AuthenticationMethods.Bearer)?.Name ?? header;
        var id = SHA256.HashData(Encoding.UTF8.GetBytes($"{context.Request.Path}\n{caller}\n{key}"));
        using var request = IncrementalHash.CreateHash(HashAlgorithmName.SHA256);
        request.AppendData(Encoding.UTF8.GetBytes($"{context.Request.QueryString}\n"));
        request.AppendData(body);
        return new KeyedRequest(
            log, caller, BinaryPrimitives.ReadUInt128BigEndian(id), BinaryPrimitives.ReadInt64BigEndian(request.GetHashAndReset()));
    }

    /// <summary>Continues under the key's open claim. False if there is none.</summary>
    /// <exception cref="KeyCompletedException">The key has a response.</exception>
    public bool TryJoinClaim()
    {
        (_claimOffset, OwnsClaim) = (RequireOpen()?.ClaimOffset ?? KeyState.NoOffset, false);
        return HasClaim;
    }

    /// <summary>As <see cref="TryJoinClaim"/>, and returns the plan of the claim.</summary>
    public async Task<T?> JoinClaimAsync<T>() where T : class =>
        TryJoinClaim() ? Codec.Read<T>((await log.ReadPayloadAsync(id, _claimOffset)).Span) : null;

    /// <summary>Claims the key, in place of the claim that this request runs under. False if another request was faster.</summary>
    /// <exception cref="KeyCompletedException">The key has a response.</exception>
    public async Task<bool> TryClaimAsync<T>(T? plan) where T : class
    {
        log.RequireRoom(caller);
        var offset = await AppendAsync(KeyRecordType.Claim, plan is null ? [] : Codec.Write(plan));
        await log.WaitUntilAppliedAsync(offset);
        if (RequireOpen()?.ClaimOffset != offset)
            return false;
        (_claimOffset, OwnsClaim) = (offset, true);
        return true;
    }

    /// <summary>Waits until the open claim that this request has joined is completed, replaced or released. False on timeout.</summary>
    public async Task<bool> WaitForChangeAsync(TimeSpan timeout, CancellationToken cancellation)
    {
        var started = log.Time.GetTimestamp();
        while (true)
        {
            var nextOffset = log.NextOffset;
            if (State is not { IsComplete: false } state || state.ClaimOffset != _claimOffset)
                return true;
            var left = timeout - log.Time.GetElapsedTime(started);
            if (left <= TimeSpan.Zero)
                return false;
            await Background.WhenEnded(log.WhenAppliedAsync(nextOffset).WaitAsync(left, log.Time, cancellation));
            cancellation.ThrowIfCancellationRequested();
        }
    }

    /// <summary>Reads everything that other proxies have written so far.</summary>
    /// <exception cref="KeyCompletedException">The key has a response.</exception>
    public async Task CatchUpAsync()
    {
        await log.CatchUpAsync();
        RequireOpen();
    }

    public Task StoreResponseAsync(StoredResponse response) => AppendAsync(KeyRecordType.Response, Codec.Write(response));

    /// <summary>Frees the key. It returns when a retry to this process would find it free.</summary>
    public async Task ReleaseAsync() => await log.WaitUntilAppliedAsync(await AppendAsync(KeyRecordType.Release, []));

    public async Task<StoredResponse> ReadResponseAsync(KeyState state) =>
        Codec.Read<StoredResponse>((await log.ReadPayloadAsync(id, state.ResponseOffset)).Span);

    private KeyState? RequireOpen()
    {
        var state = State;
        return state is { IsComplete: true } ? throw new KeyCompletedException() : state;
    }

    private Task<long> AppendAsync(KeyRecordType type, byte[] payload) =>
        log.AppendAsync(new KeyRecord(type, id, digest, _claimOffset, log.NowMs + log.LifetimeMs), payload);
}
