using System.Buffers.Text;
using Platform.Api.Http;
using Platform.Api.RestProxy.Idempotency;
using Platform.Api.RestProxy.Queues;
using Platform.Api.RestProxy.V3;
using Platform.Api.Security;

namespace Platform.Api.RestProxy.TopicSchemas;

/// <summary>A token lasts for lifetime_ms, by default one hour. With group, it is only for a stream in that group.</summary>
internal sealed record StreamTokenRequest(int? LifetimeMs = null, string? Group = null);

/// <summary>Pass the token as the parameter stream_token.</summary>
internal sealed record StreamToken(string Token, DateTimeOffset ExpiresAt);

/// <summary>
/// Lets a browser's EventSource or WebSocket, which cannot send a header, read one topic. A token is the caller's
/// encrypted Authorization header, so it works on every proxy, and ends with the caller's password and ACLs.
/// </summary>
internal static class StreamTokens
{
    public static readonly NumberField LifetimeMs =
        new("lifetime_ms", (int)TimeSpan.MillisecondsPerHour, Min: 1_000, (int)TimeSpan.MillisecondsPerDay);

    private const string Parameter = "stream_token";
    private const string ReadOperation = "readTopicRecords";

    // A stored response would put the token into the topic of the idempotency keys.
    public static void MapStreamTokens(this RouteGroupBuilder topics) =>
        topics.MapPost("/{topicName}/stream-tokens", CreateAsync).WithName("createStreamToken")
            .Takes<StreamTokenRequest>().WithMetadata(OwnIdempotency.ReadOnly)
            .WithSummary("Create a token with which a browser reads the topic as the caller")
            .WithDescription($"Pass it to GET records as the parameter {Parameter}.");

    /// <summary>The middleware that replaces a token by its header. It runs between routing and authentication.</summary>
    public static Task AcceptAsync(HttpContext context, RequestDelegate next)
    {
        var isRead = context.GetEndpoint()?.Metadata.GetMetadata<IEndpointNameMetadata>()?.EndpointName == ReadOperation;
        return isRead && context.Request.Query[Parameter] is [{ Length: > 0 } token] ? ReadAsync(context, next, token) : next(context);
    }

    private static async Task<V3Answer<StreamToken>> CreateAsync(
        HttpContext context, Caller caller, ProxyCipher cipher, TimeProvider time, string topicName)
    {
        var request = await JsonBody.ReadOptionalAsync<StreamTokenRequest>(context) ?? new StreamTokenRequest();
        var expiresAt = time.GetUtcNow().AddMilliseconds(LifetimeMs.OrDefault(request.LifetimeMs));
        context.Response.Headers.CacheControl = "no-store";
        // The same page then also works with a proxy that requires no authentication.
        if (caller.Login is null)
            return new(new StreamToken("", expiresAt));
        if (!cipher.HasKey)
            throw ProblemException.Invalid("This proxy has no password to derive a key from. Set webhook.encryption.key on all proxies.");
        var header = (string?)context.Request.Headers.Authorization
            ?? throw ProblemException.Invalid("A browser with a client certificate needs no token. Open the stream with withCredentials.");
        var plain = string.Create(CultureInfo.InvariantCulture, $"{expiresAt.ToUnixTimeMilliseconds()} {header}");
        var encrypted = await cipher.EncryptAsync(plain, PurposeOf(topicName, request.Group));
        return new(new StreamToken(Base64Url.EncodeToString(encrypted), expiresAt));
    }

    private static async Task ReadAsync(HttpContext context, RequestDelegate next, string token)
    {
        var services = context.RequestServices;
        var purpose = PurposeOf((string)context.Request.RouteValues["topicName"]!, context.Request.Query["group"]);
        var plain = Base64Url.IsValid(token)
            ? await services.GetRequiredService<ProxyCipher>().DecryptAsync(Base64Url.DecodeFromChars(token), purpose)
            : null;
        if (plain?.Split(' ', 2) is not [var expiresAtMs, var header])
            throw new ProblemException(40101, $"The {Parameter} is invalid, or is for another topic or group. Create a new one.");
        var time = services.GetRequiredService<TimeProvider>();
        var left = DateTimeOffset.FromUnixTimeMilliseconds(long.Parse(expiresAtMs, CultureInfo.InvariantCulture)) - time.GetUtcNow();
        if (left <= TimeSpan.Zero)
            throw new ProblemException(40101, $"The {Parameter} has expired. Create a new one.");
        context.Request.Headers.Authorization = header;
        using var lifetime = new CredentialLifetime(left, time);
        context.Features.Set(lifetime);
        await next(context);
    }

    private static string PurposeOf(string topic, string? group) => $"{Parameter}\n{topic}\n{group}";
}
