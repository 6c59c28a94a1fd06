using System.Net.Http.Json;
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
        Assert.Equal("[1]", await ann.RowsAsync("SELECT SUM(n) FROM 'open';"));
        foreach (var source in (string[])["secret", "'secret'", "sums", "__consumer_offsets"])
            Assert.Equal(40301, (await ann.ErrorOfAsync($"SELECT COUNT(*) FROM {source};", "/query")).Code);
        Assert.Equal(40301, (await ann.ErrorOfAsync("EXPLAIN SELECT * FROM 'secret';")).Code);
        string[] statements =
        [
            "INSERT INTO open VALUES ('b', 2);", "INSERT INTO secret SELECT * FROM open;", "CREATE STREAM copy AS SELECT * FROM secret;",
            "CREATE STREAM copy AS SELECT * FROM open;", "TERMINATE ALL;", "DROP STREAM open DELETE TOPIC;", "SHOW CONNECTORS;",
        ];
        foreach (var statement in statements)
            Assert.Equal((statement, 40301), (statement, (await ann.ErrorOfAsync(statement)).Code));
        foreach (var statement in (string[])["INSERT INTO open VALUES ('b', 2);", "SHOW CONNECTORS;"])
            Assert.StartsWith("User:ann lacks", (await ann.ErrorOfAsync(statement)).Message);
        Assert.Equal(403, (int)(await ann.Http.PostAsync("/ksql/terminate", content: null)).StatusCode);
        Assert.Contains("CTAS_SUMS", (await admin.RunAsync("SHOW QUERIES;")).ToJsonString());
    }

    [Fact]
    public async Task A_caller_gets_no_schema_through_SQL_that_the_registry_would_deny()
    {
        await File.WriteAllTextAsync(dev.PathOf("bo-password"), "bo-secret");
        await AdministerAsync("users", "set", "bo", "--password-file", dev.PathOf("bo-password"));
        await AdministerAsync("acls", "create", "--allow-principal", "User:bo", "--topic", "bo-", "--resource-pattern-type", "prefixed");
        await AdministerAsync("acls", "create", "--allow-principal", "User:bo", "--operation", "Describe", "--topic", "payroll");
        using var admin = new SqlApi(dev.SqlUrl, Regex.Match(dev.Process.Log, @"curl -s -u (\S+)").Groups[1].Value);
        using var bo = new SqlApi(dev.SqlUrl, "bo:bo-secret");
        // This class registers no other schemas, so these have the ids 1 and 2.
        await admin.RunAsync("CREATE STREAM payroll (salary_band STRING) WITH (KAFKA_TOPIC='payroll', VALUE_FORMAT='AVRO', PARTITIONS=1);");
        await bo.RunAsync("""
            CREATE STREAM notes (note STRING) WITH (KAFKA_TOPIC='bo-notes', VALUE_FORMAT='AVRO', PARTITIONS=1);
            CREATE STREAM reused WITH (KAFKA_TOPIC='bo-reused', VALUE_FORMAT='AVRO', PARTITIONS=1, VALUE_SCHEMA_ID=2);
            """);
        await File.WriteAllBytesAsync(dev.PathOf("forged"), [0, 0, 0, 0, 1, 0, (byte)'\n']);
        await AdministerAsync("produce", "bo-notes", "--file", dev.PathOf("forged"));

        string[] statements =
        [
            "CREATE STREAM by_id WITH (KAFKA_TOPIC='bo-id', VALUE_FORMAT='AVRO', PARTITIONS=1, VALUE_SCHEMA_ID=1);",
            "CREATE STREAM by_topic WITH (KAFKA_TOPIC='payroll', VALUE_FORMAT='AVRO');",
            "EXPLAIN CREATE STREAM sink WITH (KAFKA_TOPIC='bo-sink', VALUE_SCHEMA_ID=1) AS SELECT * FROM notes;",
            "ASSERT SCHEMA SUBJECT 'payroll-value';", "ASSERT SCHEMA ID 1;",
        ];
        foreach (var statement in statements)
            Assert.Equal((statement, 40301), (statement, (await bo.ErrorOfAsync(statement)).Code));
        Assert.Contains("SALARY_BAND", await PrintFirstAsync(admin, "bo-notes"));
        Assert.Contains("0x000000000100", await PrintFirstAsync(bo, "bo-notes"));
    }

    [Fact]
    public async Task SQL_does_not_show_the_stored_config_of_a_connector()
    {
        using var admin = new SqlApi(dev.SqlUrl, Regex.Match(dev.Process.Log, @"curl -s -u (\S+)").Groups[1].Value);
        await admin.RunAsync("""
            CREATE STREAM configs (text STRING) WITH (KAFKA_TOPIC='configs', VALUE_FORMAT='KAFKA', PARTITIONS=1);
            INSERT INTO configs VALUES ('{"properties":{"connector.class":"C","password":"s3cret"}}'); INSERT INTO configs VALUES ('plain');
            """);

        Assert.Contains("[hidden", await PrintFirstAsync(admin, "configs"));
        var rows = await admin.RowsAsync("SELECT * FROM configs;");
        Assert.Contains("plain", rows);
        Assert.DoesNotContain("s3cret", rows);
    }

    private static async Task<string> PrintFirstAsync(SqlApi api, string topic)
    {
        using var response = await api.Http.PostAsJsonAsync("/query", new { Ksql = $"PRINT '{topic}' FROM BEGINNING LIMIT 1;" });
        return await response.Content.ReadAsStringAsync();
    }

    private async Task AdministerAsync(params string[] arguments)
    {
        var config = Regex.Match(dev.Process.Log, @"is saved in (.+?)\. ").Groups[1].Value;
        var (exitCode, output) = await ClientScript.PlatformAsync([.. arguments, "-b", dev.BootstrapServers, "--command-config", config]);
        Assert.True(exitCode == 0, output);
    }
}
