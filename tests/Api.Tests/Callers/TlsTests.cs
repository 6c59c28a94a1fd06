using System.Net.Http.Headers;
using System.Security.Authentication;
using System.Security.Cryptography.X509Certificates;
using Microsoft.AspNetCore.Builder;
using Platform.Api.Hosting;
using Platform.Api.Http;
using Platform.Api.Security;
using Platform.Client.Admin;
using Platform.Cluster.Security;

namespace Platform.Api.Tests.Callers;

/// <summary>Encrypted ports, by which passwords also go from one registry to another.</summary>
public sealed class TlsTests(SecuredCluster cluster) : IClassFixture<SecuredCluster>, IDisposable
{
    private const string Json2 = "application/vnd.kafka.json.v2+json";
    private const string Records = """{"records":[{"value":1}]}""";

    private readonly TestAuthority _authority = new();
    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("platform-api-tls-");

    public void Dispose() => _folder.Delete(recursive: true);

    [Fact]
    public async Task A_follower_passes_a_write_and_its_callers_password_on_to_the_leader()
    {
        await using var leader = await StartAsync("leader", "NONE");
        using var first = Client(leader.Addresses().Registry);
        const string Subject = "/subjects/hers-value/versions";
        var registered = await first.CallAsync(HttpMethod.Post, Subject, """{"schema":"\"string\""}""", MediaTypes.Registry);
        Assert.True(registered.Status == 200, registered.Body.Text());

        await using var follower = await StartAsync("follower", "NONE");
        using var second = Client(follower.Addresses().Registry);
        var passedOn = await second.CallAsync(HttpMethod.Put, "/config/hers-value", """{"compatibility":"NONE"}""", MediaTypes.Registry);

        Assert.True(passedOn.Status == 200, passedOn.Body.Text());
        Assert.Equal("https", leader.Addresses().Registry.Scheme);
        second.DefaultRequestHeaders.Authorization = AuthenticationHeaderValue.Parse(SecuredCluster.Header(SecuredCluster.Admins));
        Assert.False((await second.CallAsync(HttpMethod.Get, "/v1/metadata/leader")).Body.GetProperty("is_leader").GetBoolean());
    }

    [Fact]
    public async Task A_port_that_asks_for_certificates_lets_in_who_shows_one_that_is_trusted()
    {
        await using var api = await StartAsync("strict", "REQUIRED");
        var address = new Uri(api.Addresses().Rest, "/v3/clusters");
        using var known = Client(address, _authority.Issue("CN=somebody"));
        using var stranger = Client(address, new TestAuthority("CN=Other").Issue("CN=somebody"));
        using var nobody = Client(address);

        Assert.Equal(200, (await known.CallAsync(HttpMethod.Get, "/v3/clusters")).Status);
        foreach (var refused in (HttpClient[])[stranger, nobody])
            await Assert.ThrowsAsync<HttpRequestException>(() => refused.CallAsync(HttpMethod.Get, "/v3/clusters"));
    }

    [Fact]
    public async Task Who_has_nothing_but_a_certificate_is_the_user_whom_it_names()
    {
        await using var api = await StartAsync("named", "REQUESTED", AuthenticationMethods.Certificate);
        using var alice = Client(api.Addresses().Rest, _authority.Issue("CN=alice,OU=Users"), login: null);
        using var stranger = Client(api.Addresses().Rest, _authority.Issue("CN=eve,OU=Robots"), login: null);
        using var nobody = Client(api.Addresses().Rest, login: null);

        Assert.Equal(["hers"], (await alice.CallAsync(HttpMethod.Get, "/topics")).Body.EnumerateArray().Select(static topic => topic.GetString()!));
        Assert.Equal(200, (await alice.CallAsync(HttpMethod.Post, "/topics/hers", Records, Json2)).Status);
        Assert.Equal(403, (await alice.CallAsync(HttpMethod.Post, "/topics/his", Records, Json2)).Status);
        Assert.Contains("OU=Robots", (await stranger.CallAsync(HttpMethod.Get, "/topics")).Body.GetProperty("message").GetString()!, StringComparison.Ordinal);
        Assert.Equal(401, (await nobody.CallAsync(HttpMethod.Get, "/topics")).Status);
    }

    [Fact]
    public async Task What_a_follower_passes_on_for_a_certificate_counts_at_the_leader()
    {
        await using var leader = await StartAsync("leader", "REQUESTED", AuthenticationMethods.Certificate);
        var certificate = _authority.Issue("CN=alice,OU=Users");
        using var first = Client(leader.Addresses().Registry, certificate, login: null);
        const string Subject = "/subjects/hers-value/versions";
        Assert.Equal(200, (await first.CallAsync(HttpMethod.Post, Subject, """{"schema":"\"string\""}""", MediaTypes.Registry)).Status);

        await using var follower = await StartAsync("follower", "REQUESTED", AuthenticationMethods.Certificate);
        using var second = Client(follower.Addresses().Registry, certificate, login: null);
        var passedOn = await second.CallAsync(HttpMethod.Put, "/config/hers-value", """{"compatibility":"NONE"}""", MediaTypes.Registry);
        var refused = await second.CallAsync(HttpMethod.Put, "/config/his-value", """{"compatibility":"NONE"}""", MediaTypes.Registry);

        Assert.True(passedOn.Status == 200, passedOn.Body.Text());
        Assert.Equal(403, refused.Status);
    }

    [Fact]
    public async Task A_token_opens_nothing_for_another_user()
    {
        await using var api = await StartAsync("tokens", "REQUESTED", AuthenticationMethods.Certificate);
        await using var admin = new AdminClient(cluster.Options.Client);
        var token = await admin.CreateDelegationTokenAsync("bob");
        using var bob = Client(api.Addresses().Rest, login: CallerCredentials.Of("bob", token).Header);
        using var thief = Client(api.Addresses().Rest, login: CallerCredentials.Of("alice", token).Header);

        Assert.Equal(["his"], (await bob.CallAsync(HttpMethod.Get, "/topics")).Body.EnumerateArray().Select(static topic => topic.GetString()!));
        Assert.Equal(401, (await thief.CallAsync(HttpMethod.Get, "/topics")).Status);
    }

    [Fact]
    public void Certificates_that_nobody_asks_for_are_a_mistake_that_the_start_names()
    {
        var error = Assert.Throws<FormatException>(() => CheckedApi.Build(cluster.Options with { Authentication = AuthenticationMethods.Certificate }));

        Assert.Contains("ssl.client.authentication=REQUESTED", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_new_certificate_in_the_place_of_the_old_one_is_used_without_a_restart()
    {
        await using var api = await StartAsync("renewed", "NONE");
        var before = await SerialAsync(api);

        Write("renewed.pem", _authority.Issue("CN=renewed", "127.0.0.1"));
        cluster.Time.Advance(TimeSpan.FromSeconds(10));

        Assert.NotEqual(before, await SerialAsync(api));
    }

    [Fact]
    public void A_store_that_is_missing_is_named_at_the_start()
    {
        var options = cluster.Options with { Ssl = new Dictionary<string, string> { ["ssl.keystore.location"] = "/no/such.pem" } };

        var error = Assert.Throws<FormatException>(() => CheckedApi.Build(options));

        Assert.StartsWith("ssl.keystore (/no/such.pem)", error.Message, StringComparison.Ordinal);
    }

    private async Task<WebApplication> StartAsync(string name, string clientAuthentication, AuthenticationMethods? methods = null)
    {
        var app = CheckedApi.Build(cluster.Options with
        {
            Authentication = methods ?? cluster.Options.Authentication,
            UserOfCertificate = PrincipalMapping.Parse("RULE:CN=(\\w+),OU=Users/$1/").Map,
            // A group of its own, so that the registry of the fixture does not lead it.
            RegistryGroupId = "schema-registry-encrypted",
            Ssl = new Dictionary<string, string>
            {
                ["ssl.keystore.location"] = Write($"{name}.pem", _authority.Issue($"CN={name}", "127.0.0.1")),
                ["ssl.truststore.location"] = Write("ca.pem", _authority.Certificate),
                ["ssl.client.authentication"] = clientAuthentication,
            },
        });
        await app.StartAsync();
        await ApiHost.WhenReadyAsync(app, CancellationToken.None);
        return app;
    }

    private string Write(string name, X509Certificate2 certificate)
    {
        var path = Path.Combine(_folder.FullName, name);
        var key = name == "ca.pem" ? null : certificate.GetECDsaPrivateKey()!.ExportPkcs8PrivateKeyPem();
        File.WriteAllText(path, $"{certificate.ExportCertificatePem()}\n{key}\n");
        return path;
    }

    private async Task<string> SerialAsync(WebApplication api)
    {
        var serial = "";
        using var client = Client(api.Addresses().Rest, own: null, seen => serial = seen.SerialNumber);
        await client.CallAsync(HttpMethod.Get, "/health/live");
        return serial;
    }

    private HttpClient Client(Uri address, X509Certificate2? own = null, Action<X509Certificate2>? onServer = null, string? login = "")
    {
        var handler = new HttpClientHandler
        {
            SslProtocols = SslProtocols.None,
            ServerCertificateCustomValidationCallback = (_, certificate, chain, _) =>
            {
                onServer?.Invoke(certificate!);
                chain!.ChainPolicy.TrustMode = X509ChainTrustMode.CustomRootTrust;
                chain.ChainPolicy.CustomTrustStore.Add(_authority.Certificate);
                return chain.Build(certificate!);
            },
        };
        if (own is not null)
            handler.ClientCertificates.Add(TestAuthority.ForTls(own));
        var client = new HttpClient(handler) { BaseAddress = new Uri(address.GetLeftPart(UriPartial.Authority)) };
        if (login is not null)
            client.DefaultRequestHeaders.Authorization =
                AuthenticationHeaderValue.Parse(login.Length > 0 ? login : SecuredCluster.Header(SecuredCluster.Alices));
        return client;
    }
}
