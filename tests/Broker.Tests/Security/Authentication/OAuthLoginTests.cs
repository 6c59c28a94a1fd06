using System.Collections.Concurrent;
using System.Net;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Text;
using System.Text.Json;
using Microsoft.IdentityModel.JsonWebTokens;
using Microsoft.IdentityModel.Tokens;

namespace Platform.Broker.Tests.Security.Authentication;

/// <summary>Logins with tokens of a provider whose keys lie in a file.</summary>
public sealed class OAuthLoginTests : IAsyncLifetime
{
    private readonly string _file = Path.GetTempFileName();
    private readonly ECDsaSecurityKey _first = NewKey("first");
    private ProtectedListener _listener = null!;

    public Task InitializeAsync()
    {
        Publish(_first);
        _listener = Listen(FileUrl);
        return _listener.Ready;
    }

    public async Task DisposeAsync()
    {
        await _listener.DisposeAsync();
        File.Delete(_file);
    }

    [Fact]
    public async Task A_token_opens_a_session_that_ends_with_it()
    {
        var answer = await UntilLetInAsync(_first);

        Assert.InRange(answer.SessionLifetimeMs, 1, 5 * 60 * 1000);
        Assert.Equal(["User:alice"], _listener.Served);
    }

    [Fact]
    public async Task A_token_that_proves_nothing_is_refused_without_saying_why()
    {
        await UntilLetInAsync(_first);

        var answer = await LoginAsync(NewKey("first"));

        Assert.Equal(ErrorCode.SaslAuthenticationFailed, answer.ErrorCode);
        Assert.Equal("""Authentication failed: {"status":"invalid_token"}""", answer.ErrorMessage);
    }

    [Fact, Against(Attempt.TokenOfANewKey)]
    public async Task When_the_provider_has_a_new_key_its_tokens_are_taken_without_a_restart()
    {
        await UntilLetInAsync(_first);
        var next = NewKey("next");
        Publish(_first, next);

        await UntilLetInAsync(next);
        await UntilLetInAsync(_first);

        Assert.Equal(3, _listener.Served.Count);
    }

    [Fact, Against(Attempt.TokenWhileTheProviderIsAway)]
    public async Task While_the_provider_is_silent_or_gone_its_known_keys_count_and_nobody_waits_for_it()
    {
        using var provider = new TiredProvider(await File.ReadAllTextAsync(_file));
        await _listener.DisposeAsync();
        _listener = Listen(provider.Address);
        await _listener.Ready;
        await UntilLetInAsync(_first);

        // The node asks for a key that it does not know, and gets no answer.
        Assert.Equal(ErrorCode.SaslAuthenticationFailed, (await LoginAsync(NewKey("next"))).ErrorCode);
        await provider.WhenIgnoringAsync();
        Assert.Equal(ErrorCode.None, (await LoginAsync(_first)).ErrorCode);

        provider.Dispose();
        await _listener.Log.UntilAsync("1 cached keys remain in use");
        Assert.Equal(ErrorCode.None, (await LoginAsync(_first)).ErrorCode);
    }

    [Theory]
    [InlineData("listener.name.client.")]
    [InlineData("listener.name.client.oauthbearer.")]
    public async Task Configs_of_the_listener_override_those_of_the_node(string prefix)
    {
        foreach (var config in (string[])["expected.audience=partners", "expected.issuer=https://other.example", "sub.claim.name=email"])
        {
            await ListenAgainAsync(FileUrl, $"{prefix}sasl.oauthbearer.{config}");
            Assert.Equal(ErrorCode.SaslAuthenticationFailed, (await LoginAsync(_first)).ErrorCode);
        }

        await ListenAgainAsync($"{FileUrl}.missing", $"{prefix}sasl.oauthbearer.jwks.endpoint.url={JavaFileUrl}");
        Assert.Equal(ErrorCode.None, (await LoginAsync(_first)).ErrorCode);
    }

    [Fact]
    public async Task Without_any_keys_a_client_is_disconnected_so_that_it_retries()
    {
        await ListenAgainAsync($"{FileUrl}.missing", "sasl.oauthbearer.jwks.endpoint.retry.backoff.ms=1");

        await Assert.ThrowsAnyAsync<IOException>(() => LoginAsync(_first));

        await _listener.Log.UntilAsync("cannot be validated until keys are loaded");
    }

    [Fact]
    public async Task A_key_that_is_removed_from_the_file_is_dropped_within_seconds()
    {
        Publish(NewKey("next"));

        await Eventually.TrueAsync(async () => (await LoginAsync(_first)).ErrorCode != ErrorCode.None);
    }

    private async Task ListenAgainAsync(string keys, string configs)
    {
        await _listener.DisposeAsync();
        _listener = Listen(keys, configs);
        await _listener.Ready;
    }

    private static ProtectedListener Listen(string keys, string configs = "") => new($"""
        {configs}
        sasl.enabled.mechanisms=OAUTHBEARER
        sasl.oauthbearer.jwks.endpoint.url={keys}
        sasl.oauthbearer.expected.issuer=https://id.example
        sasl.oauthbearer.expected.audience=kafka
        """, usesTls: false, usesSasl: true);

    private Task<SaslAuthenticateResponse> UntilLetInAsync(SecurityKey key) =>
        Eventually.MatchAsync(() => LoginAsync(key), response => response.ErrorCode == ErrorCode.None);

    private async Task<SaslAuthenticateResponse> LoginAsync(SecurityKey key)
    {
        using var client = new WireClient(await WireClient.ConnectAsync(_listener.Port));
        await client.AskAsync(new SaslHandshakeRequest { Mechanism = "OAUTHBEARER" }, 1);
        var token = new JsonWebTokenHandler().CreateToken(new SecurityTokenDescriptor
        {
            Issuer = "https://id.example",
            Audience = "kafka",
            Expires = DateTime.UtcNow.AddMinutes(5),
            Claims = new Dictionary<string, object> { ["sub"] = "alice" },
            SigningCredentials = new SigningCredentials(key, "ES256"),
        });
        var answer = await client.AskAsync(
            new SaslAuthenticateRequest { AuthBytes = Encoding.UTF8.GetBytes($"n,,\u0001auth=Bearer {token}\u0001\u0001") }, 2);
        if (answer.ErrorCode == ErrorCode.None)
            await client.AskAsync(new HeartbeatRequest(), 4);
        return answer;
    }

    private static ECDsaSecurityKey NewKey(string id) => new(ECDsa.Create(ECCurve.NamedCurves.nistP256)) { KeyId = id };

    private string FileUrl => new Uri(_file).AbsoluteUri;

    private string JavaFileUrl => FileUrl.Replace("file:///", "file:/", StringComparison.Ordinal);

    private void Publish(params ECDsaSecurityKey[] keys) => File.WriteAllText(_file, JsonSerializer.Serialize(new
    {
        keys = keys.Select(key => (key.KeyId, Point: key.ECDsa.ExportParameters(false).Q)).Select(key => new
        {
            kty = "EC",
            crv = "P-256",
            kid = key.KeyId,
            x = Base64UrlEncoder.Encode(key.Point.X),
            y = Base64UrlEncoder.Encode(key.Point.Y),
        }),
    }));

    /// <summary>Tells its keys once, and from then on listens without a word.</summary>
    private sealed class TiredProvider : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly TaskCompletionSource _ignoring = new(TaskCreationOptions.RunContinuationsAsynchronously);
        private readonly ConcurrentBag<TcpClient> _ignored = [];

        public TiredProvider(string keys)
        {
            _listener.Start();
            _ = ServeAsync(keys);
        }

        public string Address => $"http://{_listener.LocalEndpoint}/keys";

        public Task WhenIgnoringAsync() => _ignoring.Task.WaitAsync(TimeSpan.FromSeconds(30));

        public void Dispose()
        {
            _listener.Dispose();
            while (_ignored.TryTake(out var client))
                client.Dispose();
        }

        private async Task ServeAsync(string keys)
        {
            using (var client = await _listener.AcceptTcpClientAsync())
            {
                using var question = new StreamReader(client.GetStream(), leaveOpen: true);
                while (await question.ReadLineAsync() is { Length: > 0 })
                    continue;
                await client.GetStream().WriteAsync(
                    Encoding.UTF8.GetBytes($"HTTP/1.1 200 OK\r\nContent-Length: {keys.Length}\r\nConnection: close\r\n\r\n{keys}"));
            }
            while (true)
            {
                _ignored.Add(await _listener.AcceptTcpClientAsync());
                _ignoring.TrySetResult();
            }
        }
    }
}
