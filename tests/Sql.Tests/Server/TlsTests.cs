using System.Text.RegularExpressions;

namespace Platform.Sql.Tests.Server;

/// <summary>SQL servers with certificates of a private CA, whose callers authenticate with passwords.</summary>
[Trait("Suite", "Slow")]
public sealed class TlsTests(SecureDevFixture dev) : IClassFixture<SecureDevFixture>
{
    private const int Keys = 8;

    private string AdminConfig => Regex.Match(dev.Process.Log, @"is saved in (.+?)\. ").Groups[1].Value;

    private string AdminLogin => Regex.Match(dev.Process.Log, @"curl -s -u (\S+)").Groups[1].Value;

    private string Ca => dev.PathOf("trusted/ca.pem");

    [Fact, Requires(Need.Curl)]
    public async Task Servers_forward_a_pull_query_with_the_credentials_of_its_caller()
    {
        await SucceedsAsync("certificates", "create", "--directory", dev.PathOf("trusted"), "sql");
        await File.WriteAllTextAsync(dev.PathOf("password"), "ann-secret");
        await SucceedsAsync("users", "set", "ann", "--password-file", dev.PathOf("password"), "-b", dev.BootstrapServers, "--command-config", AdminConfig);
        await using var first = await StartAsync("first", Ca);
        await using var second = await StartAsync("second", Ca);
        var url = first.AddressOf("ready");
        await File.WriteAllTextAsync(dev.PathOf("sql.properties"), $"sql.url={url}\nsql.basic.auth.user.info={AdminLogin}\nsql.ssl.truststore.location={Ca}\n");
        var inserts = string.Concat(Enumerable.Range(0, Keys).Select(static key => $"INSERT INTO clicks VALUES ('{key}', 1);"));
        await SucceedsAsync("sql", "--command-config", dev.PathOf("sql.properties"), "-e", $"""
            {SqlApi.Stream("clicks")} CREATE TABLE counts AS SELECT k, COUNT(*) FROM clicks GROUP BY k; {inserts}
            """);
        await EachRunsOneTaskAsync(first);

        Assert.Contains("40301", await PullAsync(first, "ann:ann-secret"));
        await SucceedsAsync(
            "acls", "create", "--allow-principal", "User:ann", "--operation", "Read", "--topic", "COUNTS",
            "-b", dev.BootstrapServers, "--command-config", AdminConfig);
        foreach (var version in (string[])["1.1", "2"])
        {
            await Eventually.AssertAsync(async () => Assert.Matches(
                $"^{{.*}}\n(\\[\"\\d\",1\\]\n){{{Keys}}}HTTP/{version}$", await PullAsync(first, "ann:ann-secret", $"--http{version}")));
        }
        Assert.Contains("40101", await PullAsync(first, "ann:wrong"));
        var (exitCode, output) = await ClientScript.PlatformAsync("sql", url, "-e", "SHOW TABLES;");
        Assert.Equal(1, exitCode);
        Assert.Contains("Check the sql.ssl.* properties", output);

        await SucceedsAsync("certificates", "create", "--directory", dev.PathOf("other"), "sql");
        await using var distrustful = await StartAsync("third", dev.PathOf("other/ca.pem"));
        await Eventually.AssertAsync(async () => Assert.Contains("ssl.truststore.location", await PullAsync(distrustful, AdminLogin)));
    }

    private static async Task SucceedsAsync(params string[] arguments)
    {
        var (exitCode, output) = await ClientScript.PlatformAsync(arguments);
        Assert.True(exitCode == 0, output);
    }

    // The table has two partitions, so each of two servers lacks one.
    private Task EachRunsOneTaskAsync(TestProcess server) => Eventually.EqualAsync(2, async () =>
        Regex.Count(await CurlAsync(server, "/ksql", """{"ksql":"EXPLAIN CTAS_COUNTS_1;"}""", AdminLogin), "\"activeTasks\":1,"));

    private Task<string> PullAsync(TestProcess server, string login, params string[] options) =>
        CurlAsync(server, "/query-stream", """{"sql":"SELECT * FROM counts;"}""", login, options);

    private async Task<string> CurlAsync(TestProcess server, string path, string body, string login, params string[] options) =>
        (await new TestCommand(
            "curl", ["-sS", "--cacert", Ca, "-u", login, "-w", "HTTP/%{http_version}", "-d", body,
                server.AddressOf("ready") + path, .. options]).RunAsync()).Output;

    private Task<TestProcess> StartAsync(string name, string truststore) => TestCommand.Platform(
        "sql-server", "-b", dev.BootstrapServers, "--command-config", AdminConfig, "--sql-port", "0",
        "--sql-state-dir", dev.PathOf(name), "--ksql-service-id", "tls_",
        "--authentication-method", "BASIC", "--ssl-keystore-location", dev.PathOf("trusted/sql.pem"),
        "--ssl-truststore-location", truststore).StartServerAsync();
}
