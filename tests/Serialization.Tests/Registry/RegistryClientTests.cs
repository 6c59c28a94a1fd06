using System.Collections.Concurrent;
using System.Net;
using System.Net.Security;
using System.Net.Sockets;
using System.Security.Cryptography;
using System.Security.Cryptography.X509Certificates;
using Platform.Client;
using Platform.Client.Serialization;
using Platform.Serialization.Registry;
using Platform.Serialization.Serializers;

namespace Platform.Serialization.Tests.Registry;

/// <summary>Failover, retries, credentials and caching, against a scripted HTTP server.</summary>
public sealed class RegistryClientTests : IDisposable
{
    private const string StringSchema = """{"id": 5, "schema": "\"string\""}""";

    private static readonly SerializationContext Context = new("orders", IsKey: false);

    private readonly TcpListener _listener = new(IPAddress.Loopback, 0);
    private readonly ConcurrentQueue<string> _requests = new();
    private X509Certificate2? _certificate;
    private Func<int, (int Status, string Body)> _respond = _ => (200, "[]");

    public RegistryClientTests()
    {
        _listener.Start();
        _ = ServeAsync();
    }

    private string Url => $"http://{_listener.LocalEndpoint}";

    public void Dispose() => _listener.Dispose();

    [Fact]
    public async Task The_client_fails_over_and_sends_the_credentials_of_a_url()
    {
        // A socket that is bound but not listening refuses connections.
        using var closed = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        closed.Bind(new IPEndPoint(IPAddress.Loopback, 0));
        var options = new SchemaRegistryOptions($"http://ada:p%40ss@{closed.LocalEndPoint},{Url}/base/");
        using var registry = new SchemaRegistryClient(options);

        await registry.ListVersionsAsync("a/b");

        Assert.StartsWith("GET /base/subjects/a%2Fb/versions ", Assert.Single(_requests));
        Assert.Contains($"Basic {Convert.ToBase64String("ada:p@ss"u8)}", _requests.Single());
        Assert.DoesNotContain("ada", options.ToString());
    }

    [Fact]
    public async Task A_private_ca_must_be_configured()
    {
        using var key = ECDsa.Create(ECCurve.NamedCurves.nistP256);
        var names = new SubjectAlternativeNameBuilder();
        names.AddIpAddress(IPAddress.Loopback);
        var request = new CertificateRequest("CN=registry", key, HashAlgorithmName.SHA256) { CertificateExtensions = { names.Build() } };
        _certificate = request.CreateSelfSigned(DateTimeOffset.UtcNow.AddHours(-1), DateTimeOffset.UtcNow.AddHours(1));
        var properties = new Dictionary<string, string> { ["schema.registry.url"] = $"https://{_listener.LocalEndpoint}" };
        using var withoutCa = new SchemaRegistryClient(SchemaRegistryOptions.FromProperties(properties));
        properties["schema.registry.ssl.truststore.type"] = "PEM";
        properties["schema.registry.ssl.truststore.certificates"] = _certificate.ExportCertificatePem();
        using var withCa = new SchemaRegistryClient(new KafkaProperties(properties).ToRegistryOptions());

        Assert.Empty(await withCa.ListSubjectsAsync());
        Assert.Contains("schema.registry.ssl.*", (await Assert.ThrowsAsync<RegistryException>(() => withoutCa.ListSubjectsAsync())).Message);
    }

    [Theory]
    [InlineData(503, 3)]
    [InlineData(401, 1)]
    public async Task Only_a_temporary_error_is_retried(int status, int requests)
    {
        _respond = _ => (status, "<html>");
        using var registry = NewClient();

        var error = await Assert.ThrowsAsync<RegistryException>(() => registry.ListSubjectsAsync());

        Assert.Equal((status, requests), (error.Status, _requests.Count));
    }

    [Fact]
    public async Task Concurrent_serializations_register_once()
    {
        _respond = _ => (200, StringSchema);
        using var registry = NewClient();
        var serde = RegistrySerdes.Avro<string>(registry);

        var records = await Task.WhenAll(Enumerable.Range(0, 100).Select(_ => serde.SerializeAsync("a", Context, default).AsTask()));

        Assert.All(records, record => Assert.Equal([0, 0, 0, 0, 5, 2, (byte)'a'], record));
        Assert.Equal(["POST", "GET"], _requests.Select(request => request.Split(' ')[0]));
    }

    [Fact]
    public async Task The_latest_version_is_fetched_again_after_its_time_to_live()
    {
        _respond = request => (200, StringSchema.Replace("5", $"{request}", StringComparison.Ordinal));
        using var registry = new SchemaRegistryClient(new SchemaRegistryOptions(Url) { LatestCacheTtl = TimeSpan.Zero });
        var serde = RegistrySerdes.Avro<string>(registry, new() { UseLatestVersion = true });

        Assert.Equal(1, (await serde.SerializeAsync("a", Context, default))![4]);
        Assert.Equal(2, (await serde.SerializeAsync("a", Context, default))![4]);
    }

    [Theory]
    [InlineData(503, "", true)]
    [InlineData(401, """{"error_code": 40101}""", true)]
    [InlineData(404, "<html>", true)]
    [InlineData(404, """{"error_code": 404}""", true)]
    [InlineData(404, """{"error_code": 40403}""", false)]
    [InlineData(200, """{"schema": "{"}""", false)]
    public async Task A_record_is_invalid_only_if_the_registry_has_no_usable_schema(int status, string body, bool isRetriable)
    {
        _respond = _ => (status, body);
        using var registry = NewClient();
        var serde = RegistrySerdes.Avro<string>(registry);
        byte[] record = [0, 0, 0, 0, 5, 2, (byte)'a'];

        var error = await Assert.ThrowsAsync<SerializationException>(() => serde.DeserializeAsync(record, Context, default).AsTask());
        _respond = _ => (200, StringSchema);

        Assert.Equal(isRetriable, error.IsRetriable);
        Assert.Equal("a", await serde.DeserializeAsync(record, Context, default));
    }

    [Fact]
    public void Properties_have_confluents_names_and_a_misspelled_one_is_rejected()
    {
        var properties = new Dictionary<string, string>
        {
            ["schema.registry.url"] = Url,
            ["basic.auth.credentials.source"] = "USER_INFO",
            ["basic.auth.user.info"] = "ada:secret",
            ["use.latest.version"] = "true",
            ["value.subject.name.strategy"] = "io.confluent.kafka.serializers.subject.TopicRecordNameStrategy",
        };

        Assert.Equal("ada:secret", new KafkaProperties(properties).ToRegistryOptions().BasicAuthUserInfo);
        Assert.Equal(
            new RegistrySerdeOptions { UseLatestVersion = true, ValueSubjectNameStrategy = SubjectNameStrategy.TopicRecord },
            new KafkaProperties(properties).ToSerdeOptions());
        properties["schema.registry.max.retrys"] = "1";
        Assert.StartsWith("schema.registry.max.retrys is not", Assert.Throws<FormatException>(new KafkaProperties(properties).ToRegistryOptions).Message);
    }

    private SchemaRegistryClient NewClient() => new(new SchemaRegistryOptions(Url) { MaxRetries = 2, RetryBackoff = TimeSpan.Zero });

    // Ends with an exception when the listener is disposed, or when a client rejects the certificate.
    private async Task ServeAsync()
    {
        while (true)
        {
            using var client = await _listener.AcceptTcpClientAsync();
            Stream stream = _certificate is null ? client.GetStream() : new SslStream(client.GetStream());
            if (stream is SslStream tls)
                await tls.AuthenticateAsServerAsync(TestAuthority.ForTls(_certificate!));
            using var reader = new StreamReader(stream, Encoding.Latin1);
            var head = new List<string>();
            while (await reader.ReadLineAsync() is { Length: > 0 } line)
                head.Add(line);
            if (head.Find(line => line.StartsWith("Content-Length:", StringComparison.Ordinal)) is { } length)
                await reader.ReadBlockAsync(new char[int.Parse(length.Split(':')[1])]);
            _requests.Enqueue(string.Join('\n', head));
            var (status, body) = _respond(_requests.Count);
            var response = $"HTTP/1.1 {status} X\r\nConnection: close\r\nContent-Length: {body.Length}\r\n\r\n{body}";
            await stream.WriteAsync(Encoding.Latin1.GetBytes(response));
        }
    }
}
