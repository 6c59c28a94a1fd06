using System.Text.RegularExpressions;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Features.Sql;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Features.Sql;

/// <summary>The editor's scripts against a real server, for each role.</summary>
[Trait("Suite", "Slow")]
public sealed class ScriptRunTests(ScriptRunTests.Server server) : IClassFixture<ScriptRunTests.Server>
{
    private readonly AuditTrail _audit = new(new(), new AuditLog(new()));

    [Theory]
    [InlineData("SHOW STREAMS; DESCRIBE cards; EXPLAIN CREATE STREAM other AS SELECT * FROM cards;", Role.Viewer)]
    [InlineData("SELECT * FROM cards;", Role.Reader)]
    [InlineData("EXPLAIN SELECT * FROM 'cards';", Role.Reader)]
    [InlineData("PRINT 'cards' LIMIT 1;", Role.Reader)]
    [InlineData("INSERT INTO cards VALUES ('2');", Role.Operator)]
    [InlineData("PAUSE ALL; RESUME ALL;", Role.Operator)]
    [InlineData("TERMINATE ALL;", Role.Admin)]
    [InlineData("DEFINE verb = 'DROP'; /* SHOW */ ${verb} STREAM IF EXISTS other;", Role.Admin)]
    [InlineData("CREATE TYPE pin AS INT; CREATE STREAM pins (p pin) WITH (KAFKA_TOPIC='cards', VALUE_FORMAT='JSON');", Role.Admin)]
    public async Task A_script_needs_at_least(string script, Role least)
    {
        foreach (var role in Enum.GetValues<Role>().Where(role => role <= least))
        {
            using var run = await RunAsync(script, role);

            if (role == least)
                Assert.Null(run.Error);
            else
                Assert.Equal((0, $"You need the {least.Word()} role"), (run.Completed, run.Error?.Message.Split(" to ")[0]));
        }
    }

    [Fact]
    public async Task A_read_only_dashboard_runs_queries_and_audits_the_changes_that_it_denies()
    {
        var readOnly = new DashboardOptions { IsReadOnly = true };

        using var query = await RunAsync("SELECT * FROM cards LIMIT 1;", options: readOnly);
        using var drop = await RunAsync("DROP STREAM cards;", options: readOnly);

        Assert.Equal("4111", query.Results[0].Rows!.Snapshot()[0].Cells[0]);
        Assert.Equal("The dashboard is read-only, so you cannot change CARDS.", drop.Error?.Message);
        Assert.Equal([("delete the SQL stream", "CARDS", drop.Error?.Message)], Audited());
    }

    [Fact]
    public async Task The_audit_log_has_each_change_without_its_values()
    {
        using var run = await RunAsync("INSERT INTO cards VALUES ('5500'); INSERT INTO cards (ROWTIME, number) VALUES ('5500x', '1');");

        Assert.NotNull(run.Error);
        Assert.Equal([("write a row with SQL", "CARDS", "The request failed or was cancelled."), ("write a row with SQL", "CARDS", null)], Audited());
    }

    [Theory]
    [InlineData("SELECT number FROM cards;")]
    [InlineData("SELECT MAX(number) FROM 'cards';")]
    [InlineData("SELECT MAX(number) FROM `cards`;")]
    [InlineData("EXPLAIN SELECT * FROM 'cards';")]
    [InlineData("PRINT 'cards' LIMIT 1;")]
    [InlineData("CREATE STREAM copied AS SELECT * FROM cards;")]
    [InlineData("CREATE STREAM again (number STRING) WITH (KAFKA_TOPIC='cards', VALUE_FORMAT='JSON'); SELECT * FROM again;")]
    public async Task A_topic_with_a_masking_rule_cannot_be_queried(string script)
    {
        using var run = await RunAsync(script, options: new DashboardOptions { Masking = ["card* value.number last 2"] });

        Assert.StartsWith("A masking rule covers the topic cards", run.Error?.Message, StringComparison.Ordinal);
        Assert.All(run.Results, result => Assert.Null(result.Rows));
    }

    [Theory]
    [InlineData("SHOW STREAMS;\n  SELEC 1;", 2, 3, 0)]
    [InlineData("SHOW STREAMS;\nSHOW TABLES; SELECT numbr FROM cards;", 2, 21, 2)]
    [InlineData("SELECT * FROM cards EMIT CHANGES;\nSHOW STREAMS;", 1, 1, 0)]
    public async Task An_error_has_its_position_in_the_whole_script(string script, int line, int column, int completed)
    {
        using var run = await RunAsync(script);

        Assert.Equal((line, column, completed), (run.Error?.Line, run.Error?.Column, run.Completed));
    }

    [Theory]
    [InlineData("SELECT number FROM cards", ResultMode.Stream)]
    [InlineData("SELECT number, COUNT(*) FROM cards GROUP BY number", ResultMode.Table)]
    [InlineData("SELECT COUNT(*) FROM cards GROUP BY number", ResultMode.Changelog)]
    [InlineData("SELECT number, COUNT(*) FROM cards WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY number", ResultMode.Changelog)]
    [InlineData("SELECT number, WINDOWEND, COUNT(*) FROM cards WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY number", ResultMode.Table)]
    public async Task Rows_are_updated_in_place_only_if_their_whole_key_is_selected(string query, ResultMode mode)
    {
        using var run = await RunAsync($"{query} EMIT CHANGES LIMIT 1;");

        Assert.Equal((mode, 1), (run.Results[0].Rows!.Mode, run.Results[0].Rows!.Snapshot().Length));
    }

    [Fact]
    public async Task A_topic_is_not_deleted_without_a_confirmation()
    {
        using var run = await RunAsync("DROP STREAM cards DELETE TOPIC;");

        Assert.Equal("Stopped, because the deletion was not confirmed.", run.Status);
        Assert.Contains("CARDS", await server.Sql.RunAsync("SHOW STREAMS;"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_persistent_query_is_not_terminated_without_a_confirmation()
    {
        await server.Sql.RunAsync("CREATE TABLE uses WITH (KAFKA_TOPIC='uses') AS SELECT number, COUNT(*) FROM cards GROUP BY number;");
        try
        {
            var id = Regex.Match(await server.Sql.RunAsync("SHOW QUERIES;"), @"CTAS_USES_\d+").Value;
            string[] scripts = [$"TERMINATE {id};", "TERMINATE ALL;", "DROP TABLE uses;", $"REBUILD {id};"];
            foreach (var script in scripts)
            {
                using var run = await RunAsync(script);

                Assert.Equal("Stopped, because the deletion was not confirmed.", run.Status);
            }
            Assert.Contains(id, await server.Sql.RunAsync("SHOW QUERIES;"), StringComparison.Ordinal);
        }
        finally
        {
            await server.Sql.RunAsync("DROP TABLE uses DELETE TOPIC;");
        }
    }

    private IEnumerable<(string, string, string?)> Audited() => _audit.Entries.Select(entry => (entry.Action, entry.Name, entry.Failure));

    private async Task<ScriptRun> RunAsync(string script, Role role = Role.Admin, DashboardOptions? options = null)
    {
        options = (options ?? new()) with { Sql = () => server.Sql.ClientProperties };
        var sessions = new SessionTable(new SignInOptions(), users: null, TimeProvider.System, NullLogger.Instance);
        var visitor = new Visitor(sessions);
        visitor.Enter(SessionClaims.Write(sessions.Begin("alice", role, address: null), "test"));
        var viewer = new Viewer(options, visitor);
        var access = new SqlAccess(options, viewer);
        using var connection = new SqlConnection(options);
        await using var admin = new AdminClient(options.Client);
        var commands = new SqlCommands(
            options, viewer, access, connection, new SqlWatch(connection, options), new ClusterCommands(admin, viewer, _audit, options), _audit);
        var run = new ScriptRun(commands, access, () => { }, _ => Task.FromResult(false));
        await run.RunAsync(script, isFromBeginning: true);
        return run;
    }

    public sealed class Server : IAsyncLifetime
    {
        private TestCluster _nodes = null!;

        internal LocalSqlServer Sql { get; private set; } = null!;

        public async Task InitializeAsync()
        {
            _nodes = await TestCluster.StartAsync(["broker,controller"], []);
            Sql = await LocalSqlServer.StartAsync(_nodes.BootstrapServers);
            await Sql.RunAsync(
                "CREATE STREAM cards (number STRING) WITH (KAFKA_TOPIC='cards', VALUE_FORMAT='JSON', PARTITIONS=1); INSERT INTO cards VALUES ('4111');");
        }

        public async Task DisposeAsync()
        {
            await Sql.DisposeAsync();
            await _nodes.DisposeAsync();
        }
    }
}
