using System.Net;
using System.Net.Sockets;
using Platform.Client.Network;
using Platform.Cluster.Security.Sasl;

namespace Platform.Client.Tests.Security;

/// <summary>Clients that log in with tokens of a provider.</summary>
public sealed class TokenTests
{
    private const string Jaas = "org.apache.kafka.common.security.oauthbearer.OAuthBearerLoginModule required "
        + "clientId=\"app\" clientSecret=\"hush\" scope=\"kafka\";";

    [Fact]
    public async Task A_token_may_lie_in_a_file_that_is_read_for_every_login()
    {
        var file = Path.GetTempFileName();
        await using var cluster = Cluster("first", "second");
        var security = Security("sasl.oauthbearer.token.endpoint.url", new Uri(file).AbsoluteUri);

        foreach (var token in new[] { "first", "second" })
        {
            await File.WriteAllTextAsync(file, token + "\n");
            (await ConnectAsync(cluster, security)).Dispose();
        }

        File.Delete(file);
    }

    [Fact]
    public async Task A_provider_gives_a_token_for_an_id_and_a_secret()
    {
        using var provider = new FakeProvider(200, """{"access_token":"first","expires_in":3600}""");
        await using var cluster = Cluster("first");
        var security = Security("sasl.jaas.config", Jaas, "sasl.oauthbearer.token.endpoint.url", provider.Address);

        (await ConnectAsync(cluster, security)).Dispose();
        (await ConnectAsync(cluster, security)).Dispose();

        var request = Assert.Single(provider.Requests);
        Assert.Contains($"Authorization: Basic {Convert.ToBase64String("app:hush"u8)}", request);
        Assert.EndsWith("grant_type=client_credentials&scope=kafka", request);
    }

    [Fact]
    public async Task A_provider_that_refuses_is_named_without_the_secret()
    {
        using var provider = new FakeProvider(401, """{"error":"invalid_client"}""");
        await using var cluster = Cluster();

        var refusal = await Assert.ThrowsAsync<KafkaException>(() =>
            ConnectAsync(cluster, Security("sasl.jaas.config", Jaas, "sasl.oauthbearer.token.endpoint.url", provider.Address)));

        Assert.Equal($"no token from {provider.Address}: it returned 401 (invalid_client)", refusal.Message);
        Assert.False(refusal.IsRetriable);
    }

    [Fact]
    public async Task A_token_that_the_broker_refuses_ends_the_login()
    {
        var file = Path.GetTempFileName();
        await File.WriteAllTextAsync(file, "old");
        foreach (var isRaw in new[] { false, true })
        {
            await using var cluster = Cluster(isRaw, "new");
            var refusal = await Assert.ThrowsAsync<KafkaException>(() =>
                ConnectAsync(cluster, Security("sasl.oauthbearer.token.endpoint.url", new Uri(file).AbsoluteUri)));
            Assert.Contains("invalid_token", refusal.Message);
        }
        File.Delete(file);
    }

    private static FakeCluster Cluster(params string[] good) => Cluster(isRaw: false, good);

    private static FakeCluster Cluster(bool isRaw, params string[] good)
    {
        var cluster = new FakeCluster();
        cluster.Interfere(new FakeLogin("OAUTHBEARER",
            () => new OAuthServer(token => good.Contains(token) ? new("app", null) : new(null, null, "refused"), isRaw)).React);
        return cluster;
    }

    private static ClientSecurity Security(params string[] settings) => ClientSecurity.FromSettings(
    [
        new("security.protocol", "SASL_PLAINTEXT"), new("sasl.mechanism", "OAUTHBEARER"),
        .. settings.Chunk(2).Select(setting => KeyValuePair.Create(setting[0], setting[1])),
    ]);

    private static Task<BrokerConnection> ConnectAsync(FakeCluster cluster, ClientSecurity security) =>
        BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(cluster.BootstrapServers), new ClientOptions { Security = security });

    /// <summary>Answers every request over HTTP in the same way.</summary>
    private sealed class FakeProvider : IDisposable
    {
        private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
        private readonly byte[] _answer;

        public FakeProvider(int status, string json)
        {
            _answer = Encoding.UTF8.GetBytes($"HTTP/1.1 {status} x\r\nContent-Length: {json.Length}\r\nConnection: close\r\n\r\n{json}");
            _listener.Start();
            _ = ServeAsync();
        }

        public string Address => $"http://{_listener.LocalEndpoint}/token";

        public List<string> Requests { get; } = [];

        public void Dispose() => _listener.Dispose();

        private async Task ServeAsync()
        {
            while (true)
            {
                using var client = await _listener.AcceptTcpClientAsync();
                var (stream, request, buffer) = (client.GetStream(), "", new byte[4096]);
                while (!request.Contains("grant_type", StringComparison.Ordinal))
                    request += Encoding.UTF8.GetString(buffer, 0, await stream.ReadAsync(buffer));
                Requests.Add(request);
                await stream.WriteAsync(_answer);
            }
        }
    }
}
