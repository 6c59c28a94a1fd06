using System.Net;
using System.Net.Http.Json;
using System.Net.Sockets;
using System.Text.Json.Nodes;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Api;
using Platform.Hosting;
using Platform.Sql.Server;

namespace Platform.Tests.Servers;

/// <summary>Connect and SQL have the middleware of the REST proxy. These requests need no broker.</summary>
public sealed class SharedMiddlewareTests : IDisposable
{
    private const int Limit = 3;
    private const string Origin = "https://app.example";

    private readonly TcpListener _silentBroker = new(IPAddress.Loopback, 0);
    private readonly FakeClock _clock = new();

    public SharedMiddlewareTests() => _silentBroker.Start();

    public void Dispose() => _silentBroker.Dispose();

    [Fact]
    public async Task Connect_limits_the_request_rate_with_its_own_error_format()
    {
        var settings = ConnectSettings.Parse(new Dictionary<string, string>
        {
            ["bootstrap.servers"] = $"{_silentBroker.LocalEndpoint}",
            ["listeners"] = "http://127.0.0.1:0",
            ["group.id"] = "workers",
            ["config.storage.topic"] = "configs",
            ["offset.storage.topic"] = "offsets",
            ["status.storage.topic"] = "statuses",
            ["key.converter"] = "StringConverter",
            ["value.converter"] = "StringConverter",
            ["allow.origin"] = Origin,
            ["requests.per.second"] = $"{Limit}",
        }, variables: []);
        settings = settings with { Http = settings.Http with { Time = _clock } };
        await using var server = await settings.StartAsync(NullLoggerFactory.Instance, isEmbedded: true, default);

        var error = await ExceedLimitAsync(server.Addresses[0], "/connectors", "/openapi/connect-3.0.json");

        Assert.Equal(["error_code", "message"], error.Select(member => member.Key));
        Assert.Equal(429, (int?)error["error_code"]);
    }

    [Fact]
    public async Task Sql_limits_the_request_rate_with_its_own_error_format()
    {
        var options = new SqlServerOptions(0, (_, _) => throw new InvalidOperationException("No engine"), () => null);
        var http = new ApiOptions
        {
            BootstrapServers = $"{_silentBroker.LocalEndpoint}",
            RequestsPerSecond = Limit,
            AllowedOrigins = [Origin],
            Time = _clock,
        };
        await using var server = await SqlServer.StartAsync(options, http, default);

        var error = await ExceedLimitAsync(server.Address, "/ksql", "/openapi/sql-3.0.json");

        Assert.Equal("generic_error", (string?)error["@type"]);
        Assert.Equal(42900, (int?)error["error_code"]);
        using var peer = new HttpClient { BaseAddress = server.Address };
        using var forwarded = await peer.GetAsync(PeerStatuses.Path);
        Assert.False(forwarded.Headers.Contains("RateLimit-Limit"));
    }

    // The requests within the limit each need another middleware.
    private static async Task<JsonObject> ExceedLimitAsync(Uri server, string path, string document)
    {
        using var http = new HttpClient { BaseAddress = server, DefaultRequestHeaders = { { "Origin", Origin } } };
        using var body = JsonContent.Create(new JsonObject());
        // A common mistake of Java clients, which these two APIs accept.
        body.Headers.ContentEncoding.Add("UTF-8");

        using var head = await http.SendAsync(new(HttpMethod.Head, $"{server}{document}"));
        using var options = await http.SendAsync(new(HttpMethod.Options, path));
        using var mislabeled = await http.SendAsync(new(HttpMethod.Get, document) { Content = body });
        using var limited = await http.PostAsJsonAsync(path, new JsonObject());
        using var probe = await http.GetAsync("/health");
        using var scrape = await http.GetAsync("/metrics");
        using var page = await http.GetAsync("/swagger/index.html");

        Assert.Equal(HttpStatusCode.OK, head.StatusCode);
        Assert.Contains("POST", options.Content.Headers.Allow);
        Assert.Equal(HttpStatusCode.OK, mislabeled.StatusCode);
        Assert.DoesNotMatch("\"type\": \\[", await mislabeled.Content.ReadAsStringAsync());
        Assert.Equal(HttpStatusCode.TooManyRequests, limited.StatusCode);
        Assert.Equal(TimeSpan.FromSeconds(1), limited.Headers.RetryAfter?.Delta);
        Assert.NotEqual(HttpStatusCode.TooManyRequests, probe.StatusCode);
        Assert.Equal(HttpStatusCode.OK, scrape.StatusCode);
        Assert.Equal(HttpStatusCode.OK, page.StatusCode);
        Assert.Contains("Retry-After", limited.Headers.GetValues("Access-Control-Expose-Headers").Single());
        return (await limited.Content.ReadFromJsonAsync<JsonObject>())!;
    }
}
