using System.Text.RegularExpressions;
using Platform.Connectors.ChangeCapture.MySql;
using Platform.Connectors.ChangeCapture.Postgres;
using Platform.Connectors.Jdbc;
using Platform.Testing.Servers;

namespace Platform.Connectors.Tests.Databases;

/// <summary>Configs from public repositories, with the addresses and users of the test's servers.</summary>
[Collection(DatabaseServers.Name), Requires(Need.Databases)]
[Trait("Suite", "Slow")]
public sealed partial class PublishedDatabaseConfigTests(DatabaseServers servers) : IDisposable
{
    private static readonly string[] ConnectionKeys = ["database.hostname", "database.port", "database.user", "database.password", "database.dbname"];

    private readonly DirectoryInfo _files = Directory.CreateTempSubdirectory("sqlite-");

    public void Dispose() => _files.Delete(recursive: true);

    [Theory, Requires(Need.ConnectRecordings)]
    [InlineData("debezium-postgres", "postgres", typeof(PostgresConnector))]
    [InlineData("debezium-mysql", "mariadb", typeof(MySqlCaptureConnector))]
    public async Task Change_capture_configs_start(string family, string kind, Type connector)
    {
        const string Outbox = "create table outbox_events (id int primary key);";
        var database = await servers.CreateAsync(kind, kind == "postgres" ? $"{Outbox} create publication dbz_publication" : Outbox);
        foreach (var (index, published) in PublishedConfigs.Read(family).Index())
        {
            var own = database.CaptureConfig().Values.Where(config => ConnectionKeys.Contains(config.Key)).Append(new("slot.name", $"published_{index}"));
            await using var driver = new SourceTaskDriver((SourceConnector)Activator.CreateInstance(connector)!, published.With(own));

            Assert.Null(await Record.ExceptionAsync(driver.StartAsync));
        }
    }

    [Theory, Requires(Need.ConnectRecordings)]
    [InlineData("jdbc-sink")]
    [InlineData("jdbc-source")]
    public async Task JDBC_configs_start_unless_they_name_another_database(string family)
    {
        var (postgres, mariaDb) = (await servers.PostgresAsync(), await servers.MariaDbAsync());
        foreach (var published in PublishedConfigs.Read(family))
        {
            var url = published.Values["connection.url"];
            var database = url.StartsWith("jdbc:mysql", StringComparison.Ordinal) ? mariaDb : postgres;
            var own = url.StartsWith("jdbc:sqlite", StringComparison.Ordinal)
                ? $"jdbc:sqlite:{_files.FullName}/test.db"
                : Address().Replace(url, $"//127.0.0.1:{database.Server.Port}/{database.Name}").Replace("user=user", $"user={database.Server.User}");
            var config = published.With(new Config(
                ("connection.url", own), ("connection.user", database.Server.User), ("connection.password", DatabaseServer.Password)).Values);
            await using var sink = new SinkTaskDriver(new JdbcSinkConnector(), config);
            await using var source = new SourceTaskDriver(new JdbcSourceConnector(), config);

            var error = await Record.ExceptionAsync(family == "jdbc-sink" ? sink.StartAsync : source.StartAsync);

            if (url.StartsWith("jdbc:sqlserver", StringComparison.Ordinal))
                Assert.Equal("connection.url", Assert.IsType<ConfigException>(error).Key);
            else
                Assert.Null(error);
        }
    }

    [GeneratedRegex("//[^?]*")]
    private static partial Regex Address();
}
