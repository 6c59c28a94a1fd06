using System.Text.RegularExpressions;

namespace Platform.Sql.Tests.Server;

public sealed class AuthorizationTests(SecureDevFixture dev) : IClassFixture<SecureDevFixture>
{
    [Fact]
    public async Task A_caller_reads_and_writes_only_the_topics_that_its_ACLs_allow()
    {
        await File.WriteAllTextAsync(dev.PathOf("password"), "ann-secret");
        await AdministerAsync("users", "set", "ann", "--password-file", dev.PathOf("password"));
        await AdministerAsync("acls", "create", "--allow-principal", "User:ann", "--operation", "Read", "--topic", "open");
        await AdministerAsync("acls", "create", "--allow-principal", "User:ann", "--operation", "Describe", "--topic", "secret");
        using var admin = new SqlApi(dev.SqlUrl, Regex.Match(dev.Process.Log, @"curl -s -u (\S+)").Groups[1].Value);
        using var ann = new SqlApi(dev.SqlUrl, "ann:ann-secret");
        using var anonymous = new SqlApi(dev.SqlUrl);
        await admin.RunAsync("""
            CREATE STREAM open (k STRING KEY, n INT) WITH (KAFKA_TOPIC='open', VALUE_FORMAT='JSON', PARTITIONS=1);
            CREATE STREAM secret (k STRING KEY, n INT) WITH (KAFKA_TOPIC='secret', VALUE_FORMAT='JSON', PARTITIONS=1);
            CREATE TABLE sums AS SELECT k, SUM(n) FROM secret GROUP BY k; INSERT INTO open VALUES ('a', 1);
            """);

        Assert.Equal(40101, (await anonymous.ErrorOfAsync("SHOW STREAMS;")).Code);
        await Eventually.EqualAsync("""["a",1]""", () => ann.RowsAsync("SELECT * FROM open;"));
        await File.WriteAllTextAsync(dev.PathOf("sql.properties"), $"sql.url={dev.SqlUrl}\nsql.basic.auth.user.info=ann:ann-secret\n");
        Assert.Equal(new CommandResult(0, "{\"K\":\"a\",\"N\":1}\n", ""),
            await ClientScript.PlatformAsync("sql", "--command-config", dev.PathOf("sql.properties"), "--json", "-e", "SELECT * FROM open;"));
        foreach (var query in (string[])["SELECT * FROM secret;", "SELECT * FROM secret EMIT CHANGES;", "SELECT * FROM sums;", "PRINT 'secret';"])
            Assert.Equal((query, 40301), (query, (await ann.ErrorOfAsync(query, "/query")).Code));
        string[] statements =
        [
            "INSERT INTO open VALUES ('b', 2);", "INSERT INTO secret SELECT * FROM open;", "CREATE STREAM copy AS SELECT * FROM secret;",
            "CREATE STREAM copy AS SELECT * FROM open;", "TERMINATE ALL;", "DROP STREAM open DELETE TOPIC;", "SHOW CONNECTORS;",
        ];
        foreach (var statement in statements)
            Assert.Equal((statement, 40301), (statement, (await ann.ErrorOfAsync(statement)).Code));
        Assert.Equal(403, (int)(await ann.Http.PostAsync("/ksql/terminate", content: null)).StatusCode);
        Assert.Contains("CTAS_SUMS", (await admin.RunAsync("SHOW QUERIES;")).ToJsonString());
    }

    private async Task AdministerAsync(params string[] arguments)
    {
        var config = Regex.Match(dev.Process.Log, @"is saved in (.+?)\. ").Groups[1].Value;
        var (exitCode, output) = await ClientScript.PlatformAsync([.. arguments, "-b", dev.BootstrapServers, "--command-config", config]);
        Assert.True(exitCode == 0, output);
    }
}
