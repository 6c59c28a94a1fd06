using System.Globalization;
using System.Text;

namespace Platform.ConfluentClient;

/// <summary>Each client logs in in each way that it knows, and docs/reference/compatibility.md says so; run with REWRITE=1 to write the page again.</summary>
[Requires(Need.Kcat, Need.Node, Need.Python)]
public sealed class ClientLoginTests(SecuredBroker broker) : IClassFixture<SecuredBroker>
{
    private const string Kcat = "kcat";
    private const string Tokens = "OAUTHBEARER";
    private const string Refusal = "refused";

    private static readonly string[] Mechanisms = ["PLAIN", "SCRAM-SHA-256", "SCRAM-SHA-512", Tokens];

    [Fact, Against(Attempt.BadTokenOfKafkajs)]
    [Trait("Suite", "Slow")]
    public async Task Whoever_proves_who_he_is_gets_in_and_nobody_else()
    {
        await broker.PlatformAsync(broker.Login("root", "PLAIN", "a word"), "topics", "create", "hers", "--if-not-exists");
        var right = Ways("wonder", broker.Token("alice"), broker.Certificate("alice"));
        var wrong = Ways("guess", broker.Token("alice", "https://somebody.example"), broker.Certificate("alice", new TestAuthority("CN=Somebody")));

        var results = await AllAsync([.. right, .. wrong]);

        Assert.All(results, client => Assert.All(client.Value[right.Count..], refusal => Assert.NotEqual((client.Key, ""), (client.Key, refusal))));
        // kafkajs hides a refused token unless it is told in the way of RFC 7628.
        Assert.Contains("invalid_token", results["kafkajs"][right.Count + right.FindIndex(way => way.Mechanism == Tokens)], StringComparison.Ordinal);
        var page = Page(right, results);
        Manual.AssertSection("compatibility.md", page);
    }

    [Fact, Against(Attempt.OddNameAndPassword)]
    public async Task Names_and_passwords_may_hold_any_character()
    {
        const string user = "a,b=c", password = "ü";
        var root = broker.Login("root", "PLAIN", "a word");
        await broker.PlatformAsync(root, "users", "set", user, "--password-file", broker.Write("odd", password));
        await broker.PlatformAsync(root, "acls", "create", "--operation", "Describe", "--topic", "hers", "--allow-principal", $"User:{user}");
        await broker.PlatformAsync(root, "topics", "create", "hers", "--if-not-exists");

        var results = await AllAsync([new(broker.BootstrapServers, "SASL_SSL", "SCRAM-SHA-512", user, password, null, broker.Authority, null)]);

        // kafka-python sends commas of names as they are, which SCRAM does not allow.
        Assert.Equal(["kafka-python"], results.Where(static client => client.Value[0].Length > 0).Select(static client => client.Key));
    }

    private List<Way> Ways(string password, string token, string certificate) =>
    [
        .. from mechanism in Mechanisms
           from protocol in new[] { "SASL_SSL", "SASL_PLAINTEXT" }
           let servers = protocol == "SASL_SSL" ? broker.BootstrapServers : broker.Unencrypted
           select new Way(servers, protocol, mechanism, "alice", password, token, broker.Authority, null),
        new(broker.ByCertificate, "SSL", null, null, null, null, broker.Authority, certificate),
    ];

    private async Task<SortedDictionary<string, string[]>> AllAsync(Way[] ways)
    {
        var file = broker.Write("ways.json", JsonSerializer.Serialize(ways, JsonSerializerOptions.Web));
        var scripts = await Task.WhenAll(ClientScript.PythonAsync("login.py", file), ClientScript.NodeAsync("login.mjs", file));
        var results = new SortedDictionary<string, string[]>(StringComparer.OrdinalIgnoreCase);
        foreach (var client in scripts.SelectMany(script => script.EnumerateObject()))
            results[client.Name] = client.Value.Deserialize<string[]>()!;
        results[Kcat] = [.. await Task.WhenAll(ways.Select(KcatAsync))];
        results["Confluent.Kafka (.NET)"] = [.. await Task.WhenAll(ways.Select(way => Task.Run(() => DotNet(way))))];
        return results;
    }

    private static async Task<string> KcatAsync(Way way)
    {
        if (way.Mechanism == Tokens)
            return "it takes no token";
        try
        {
            var settings = way.Settings.SelectMany(static setting => (string[])["-X", $"{setting.Key}={setting.Value}"]);
            var topics = await ClientScript.KcatAsync(null, [.. settings, "-L", "-m", "5"]);
            return topics.Contains("\"hers\"", StringComparison.Ordinal) ? "" : topics;
        }
        catch (Xunit.Sdk.TrueException)
        {
            return Refusal;
        }
    }

    private static string DotNet(Way way)
    {
        using var admin = new AdminClientBuilder(way.Settings).SetErrorHandler(static (_, _) => { }).SetLogHandler(static (_, _) => { })
            .SetOAuthBearerTokenRefreshHandler((client, _) =>
                client.OAuthBearerSetToken(way.Token, DateTimeOffset.UtcNow.AddMinutes(10).ToUnixTimeMilliseconds(), way.User)).Build();
        try
        {
            return admin.GetMetadata(TimeSpan.FromSeconds(5)).Topics.Exists(topic => topic.Topic == "hers") ? "" : "hers is not to be seen";
        }
        catch (KafkaException)
        {
            return Refusal;
        }
    }

    private static string Page(List<Way> ways, SortedDictionary<string, string[]> results)
    {
        var page = new StringBuilder("""
            ## Authentication

            The table lists the authentication mechanisms that each client supports. Every build tests them on a real node, with and without TLS.
            The test also verifies that the node rejects wrong passwords, tokens from another identity provider and certificates from another CA.
            Separate tests cover Kerberos with kcat and kafka-python.
            [Security](../operations/security.md) describes the configs.


            """);
        page.Append(CultureInfo.InvariantCulture, $"| | {string.Join(" | ", results.Keys)} |\n|--|{string.Concat(Enumerable.Repeat("--|", results.Count))}\n");
        foreach (var rows in ways.Index().GroupBy(way => way.Item.Mechanism))
        {
            var cells = results.Values.Select(client => rows.All(way => client[way.Index].Length == 0) ? "yes" : "no");
            page.Append(CultureInfo.InvariantCulture, $"| {rows.Key ?? "a certificate"} | {string.Join(" | ", cells)} |\n");
        }
        return page.Append("\n<!-- Made by ClientLoginTests; run it with REWRITE=1 after a change. -->\n").ToString();
    }

    /// <summary>How somebody logs in.</summary>
    private sealed record Way(
        string Servers, string Protocol, string? Mechanism, string? User, string? Password, string? Token, string Authority, string? Certificate)
    {
        /// <summary>The same for librdkafka.</summary>
        internal IEnumerable<KeyValuePair<string, string>> Settings => new Dictionary<string, string?>
        {
            ["bootstrap.servers"] = Servers,
            ["security.protocol"] = Protocol,
            ["sasl.mechanism"] = Mechanism,
            ["sasl.username"] = User,
            ["sasl.password"] = Password,
            ["ssl.ca.location"] = Authority,
            ["ssl.certificate.location"] = Certificate,
            ["ssl.key.location"] = Certificate,
        }.Where(static setting => setting.Value is not null)!;
    }
}
