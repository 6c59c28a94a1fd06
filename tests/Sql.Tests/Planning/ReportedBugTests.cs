namespace Platform.Sql.Tests.Planning;

/// <summary>Wrong results that users of ksqlDB and Kafka Streams have reported. Each scenario runs without and with caching.</summary>
public sealed class ReportedBugTests : PlanningTest
{
    public static TheoryData<bool> Caching => [false, true];

    // ksqlDB's issue 6616.
    [Theory]
    [MemberData(nameof(Caching))]
    public async Task A_sum_does_not_dip_while_one_of_its_rows_is_updated(bool isCaching)
    {
        await StartAsync(isCaching, "CREATE TABLE t AS SELECT city, SUM(age) AS n FROM users GROUP BY city;");

        Write("users", "'a'", "{'city':'x','age':1}");
        Write("users", "'b'", "{'city':'x','age':2}");
        Sql.Commit();
        Write("users", "'a'", "{'city':'x','age':8}");
        Sql.Commit();

        Assert.Equal(isCaching ? ["x={N:3}", "x={N:10}"] : ["x={N:1}", "x={N:3}", "x={N:10}"], Read("T"));
    }

    // ksqlDB's issue 9616.
    [Theory]
    [InlineData(false, "LEFT", "u={COUNTRY:null}")]
    [InlineData(true, "LEFT", "u={COUNTRY:null}")]
    [InlineData(false, "INNER", "u=null")]
    [InlineData(true, "INNER", "u=null")]
    public async Task A_foreign_key_that_becomes_null_changes_the_result(bool isCaching, string kind, string withoutCity)
    {
        await StartAsync(isCaching, $"CREATE TABLE t AS SELECT u.name, country FROM users u {kind} JOIN cities c ON u.city = c.name;");
        Write("cities", "'Oslo'", "{'country':'NO'}");

        foreach (var user in (string?[])["{'city':'Oslo'}", "{'city':null}", "{'city':'Oslo'}", null])
        {
            Write("users", "'u'", user);
            Sql.Commit();
        }

        Assert.Equal(["u={COUNTRY:NO}", withoutCity, "u={COUNTRY:NO}", "u=null"], Read("T"));
    }

    // KAFKA-13721 and KAFKA-15417.
    [Theory]
    [MemberData(nameof(Caching))]
    public async Task A_left_join_with_a_window_to_one_side_waits_until_that_side_closes(bool isCaching)
    {
        await StartAsync(isCaching, """
            CREATE STREAM s AS SELECT o.id, paid FROM orders o
            LEFT JOIN payments p WITHIN (0 MILLISECONDS, 100 MILLISECONDS) GRACE PERIOD 0 MILLISECONDS ON o.id = p.id;
            """);

        Write("orders", "1", "{}", 1000);
        Write("payments", "9", "{'paid':1}", 1050);
        Write("payments", "1", "{'paid':2}", 1080);
        Write("orders", "2", "{}", 1100);
        Write("payments", "9", "{'paid':3}", 1200);
        Sql.Commit();
        Assert.Equal(["1={PAID:2}"], Read("S"));

        Write("payments", "9", "{'paid':4}", 1201);
        Sql.Commit();
        Assert.Equal(["1={PAID:2}", "2={PAID:null}"], Read("S"));
    }

    // ksqlDB's issue 6557.
    [Theory]
    [MemberData(nameof(Caching))]
    public async Task The_latest_value_of_a_session_does_not_turn_null(bool isCaching)
    {
        await StartAsync(isCaching, "CREATE TABLE t AS SELECT id, LATEST_BY_OFFSET(buyer) AS latest FROM orders WINDOW SESSION (10 MINUTES) GROUP BY id;");

        Write("orders", "1", "{'buyer':'v1'}");
        Write("orders", "1", "{'buyer':null}", 60_000);
        Write("orders", "1", "{'buyer':null}", 900_000);
        Sql.Commit();
        Assert.Equal(["0,60000,v1", "900000,900000,null"], (await SelectAsync("SELECT WINDOWSTART, WINDOWEND, latest FROM t;")).Order(StringComparer.Ordinal));

        Write("orders", "1", "{'buyer':null}", 500_000);
        Sql.Commit();
        Assert.Equal(["0,900000,v1"], await SelectAsync("SELECT WINDOWSTART, WINDOWEND, latest FROM t;"));
    }

    // ksqlDB's issues 6854 and 7986.
    [Theory]
    [MemberData(nameof(Caching))]
    public async Task A_sum_over_joined_tables_subtracts_only_what_it_has_added(bool isCaching)
    {
        await StartAsync(isCaching, """
            CREATE TABLE states (name STRING PRIMARY KEY, state INT) WITH (KAFKA_TOPIC='states', FORMAT='JSON', PARTITIONS=2);
            CREATE TABLE t AS SELECT city, COUNT(*) AS n, SUM(CASE WHEN state = 24 THEN 1 ELSE 0 END) AS total
            FROM users u LEFT JOIN states s ON u.name = s.name GROUP BY city;
            """);
        Write("states", "'186'", "{'state':24}");
        Sql.Commit();

        Write("states", "'186'", null);
        Write("users", "'186'", "{'city':'x'}");
        Sql.Commit();

        Assert.Equal(["x={N:1,TOTAL:0}"], Read("T"));
    }

    private async Task StartAsync(bool isCaching, string statements)
    {
        Sql.IsCaching = isCaching;
        await Sql.ExecuteAsync(statements);
    }
}
