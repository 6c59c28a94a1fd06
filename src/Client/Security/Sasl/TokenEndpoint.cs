using System.Net.Http.Headers;
using System.Text;
using System.Text.Json;

namespace Platform.Client.Security.Sasl;

/// <summary>Gets tokens for a client's id and secret (client credentials, KIP-768), and keeps one for most of its life.</summary>
internal sealed class TokenEndpoint(
    Uri address, string clientId, string secret, string? scope, IdentityProviderHttp http, TimeProvider time)
{
    private const double ShareOfLife = 0.8;
    private volatile Token? _token;

    private sealed record Token(string Text, long FreshUntilMs);

    /// <summary>A token that is good for a while yet.</summary>
    /// <exception cref="KafkaException">The provider is away, or refuses.</exception>
    public async ValueTask<string> TokenAsync(CancellationToken cancellation)
    {
        if (_token is { } kept && time.SteadyMs() < kept.FreshUntilMs)
            return kept.Text;
        try
        {
            using var answer = await http.SendAsync(Request(), cancellation);
            var text = await answer.Content.ReadAsStringAsync(cancellation);
            return answer.IsSuccessStatusCode ? Keep(text) : throw Refused($"it returned {(int)answer.StatusCode}{ErrorIn(text)}");
        }
        catch (HttpRequestException e)
        {
            throw new KafkaException(ErrorCode.NetworkException, $"no token from {address}: {e.Message}", e);
        }
    }

    private HttpRequestMessage Request()
    {
        var form = new Dictionary<string, string> { ["grant_type"] = "client_credentials" };
        if (scope is not null)
            form["scope"] = scope;
        var login = Convert.ToBase64String(Encoding.UTF8.GetBytes($"{clientId}:{secret}"));
        return new(HttpMethod.Post, address)
        {
            Content = new FormUrlEncodedContent(form),
            Headers = { Authorization = new AuthenticationHeaderValue("Basic", login) },
        };
    }

    private string Keep(string answer)
    {
        var (token, life) = (Read(answer, "access_token"), Read(answer, "expires_in"));
        if (token is null)
            throw Refused("its response has no access_token");
        var lifeMs = long.TryParse(life, out var seconds) ? seconds * 1000 : 0;
        _token = new(token, time.SteadyMs() + (long)(lifeMs * ShareOfLife));
        return token;
    }

    private static string ErrorIn(string answer) => Read(answer, "error") is { } error ? $" ({error})" : "";

    private static string? Read(string answer, string name)
    {
        try
        {
            using var json = JsonDocument.Parse(answer);
            return json.RootElement.ValueKind == JsonValueKind.Object && json.RootElement.TryGetProperty(name, out var value) ? value.ToString() : null;
        }
        catch (JsonException)
        {
            return null;
        }
    }

    private KafkaException Refused(string why) => new(ErrorCode.SaslAuthenticationFailed, $"no token from {address}: {why}");
}
