using System.Text.RegularExpressions;

namespace Platform.Sql.Tests.Planning;

public sealed class JoinQueryTests : PlanningTest
{
    [Fact]
    public async Task Stream_is_joined_with_the_current_row_of_a_table()
    {
        await Sql.ExecuteAsync("CREATE STREAM s AS SELECT buyer, id, city FROM orders LEFT JOIN users ON name = buyer;");
        Write("orders", "1", "{'buyer':'ann'}");
        Write("users", "'ann'", "{'city':'Oslo'}");
        Write("orders", "2", "{'buyer':'ann'}");

        Assert.Equal(["ann={ID:1,CITY:null}", "ann={ID:2,CITY:Oslo}"], Read("S"));
    }

    [Theory]
    [InlineData("", new[] { "1,5,null", "1,5,4", "2,null,1" })]
    [InlineData("GRACE PERIOD 0 SECONDS", new[] { "1,5,4" })]
    public async Task Outer_join_waits_for_a_match_only_with_a_grace_period(string grace, string[] rows)
    {
        Write("orders", "1", "{'amount':5}");
        Write("payments", "1", "{'paid':4}", 500);
        Write("payments", "2", "{'paid':1}", 600);

        Assert.Equal(rows, await SelectAsync(
            $"SELECT ROWKEY, amount, paid FROM orders o FULL JOIN payments p WITHIN 1 SECOND {grace} ON o.id = p.id EMIT CHANGES;"));
    }

    [Fact]
    public async Task Unmatched_row_belongs_to_no_group_of_the_missing_side()
    {
        Write("orders", "1", "{}");
        Write("payments", "2", "{}");
        Write("orders", "2", "{}");

        Assert.Equal(["2,1"], await SelectAsync(
            "SELECT p.id, COUNT(*) FROM orders o LEFT JOIN payments p WITHIN 1 HOUR ON o.id = p.id GROUP BY p.id EMIT CHANGES;"));
    }

    [Fact]
    public async Task Windowed_streams_match_only_in_the_same_window()
    {
        await Sql.ExecuteAsync("""
            CREATE TABLE a AS SELECT id, COUNT(*) AS n FROM orders WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY id;
            CREATE TABLE b AS SELECT id, SUM(paid) AS total FROM payments WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY id;
            CREATE STREAM x (id INT KEY, n BIGINT) WITH (KAFKA_TOPIC='A', FORMAT='JSON', WINDOW_TYPE='Tumbling', WINDOW_SIZE='1 SECOND');
            CREATE STREAM y (id INT KEY, total INT) WITH (KAFKA_TOPIC='B', FORMAT='JSON', WINDOW_TYPE='Tumbling', WINDOW_SIZE='1000 milliseconds');
            """);
        Write("orders", "1", "{}", 1_500);
        Write("payments", "1", "{'paid':3}", 900);
        Write("payments", "1", "{'paid':4}", 1_100);

        Assert.Equal(["1000,1,4"], await SelectAsync("SELECT x.WINDOWSTART, n, total FROM x JOIN y WITHIN 1 HOUR ON x.id = y.id EMIT CHANGES;"));
    }

    [Fact]
    public async Task Joins_chain_from_the_left()
    {
        Write("users", "'ann'", "{'age':30}");
        Write("orders", "1", "{'buyer':'ann'}", 1);
        Write("payments", "1", "{'paid':4}", 2);

        Assert.Equal(["1,4,30,2"], await SelectAsync(
            "SELECT o.id, paid, age, p.ROWTIME FROM orders o JOIN payments p WITHIN 1 HOUR ON o.id = p.id JOIN users ON buyer = name EMIT CHANGES;"));
    }

    [Fact]
    public async Task Foreign_key_join_follows_both_tables_whatever_their_partition_counts()
    {
        await Sql.ExecuteAsync("CREATE TABLE t AS SELECT u.name, country FROM users u JOIN cities c ON city = c.name;");
        Write("cities", "'Oslo'", "{'country':'SE'}");
        Write("users", "'ann'", "{'city':'Oslo'}");
        Write("cities", "'Oslo'", "{'country':'NO'}");
        Assert.Equal(["ann,NO"], await SelectAsync("SELECT * FROM t WHERE u_name = 'ann';"));

        Write("cities", "'Oslo'", null);
        Assert.Equal(["ann={COUNTRY:SE}", "ann={COUNTRY:NO}", "ann=null"], Read("T"));
    }

    [Fact]
    public async Task Tables_with_different_key_formats_are_joined_by_value()
    {
        await Sql.ExecuteAsync("""
            CREATE TABLE scores (name STRING PRIMARY KEY, score INT) WITH (KAFKA_TOPIC='scores', VALUE_FORMAT='JSON', PARTITIONS=2);
            CREATE TABLE t AS SELECT u.name, age, score FROM users u JOIN scores s ON u.name = s.name;
            INSERT INTO scores VALUES ('ann', 9);
            INSERT INTO users VALUES ('ann', 'Oslo', 30);
            """);
        Write("users", "'ann'", null);

        Assert.Equal(["ann={AGE:30,SCORE:9}", "ann=null"], Read("T"));
        Assert.Equal(1, RepartitionTopicsOf("T"));
    }

    [Theory]
    [InlineData("o.id = p.id", 0)]
    [InlineData("o.id = paid", 1)]
    [InlineData("amount = paid", 2)]
    public async Task Only_sides_with_another_key_are_repartitioned(string condition, int topics)
    {
        await Sql.ExecuteAsync($"CREATE STREAM s AS SELECT * FROM orders o JOIN payments p WITHIN 1 HOUR ON {condition};");

        Assert.Equal(topics, RepartitionTopicsOf("S"));
    }

    [Theory]
    [InlineData("orders o JOIN payments p ON o.id = p.id", "needs a window")]
    [InlineData("orders o JOIN payments p WITHIN 1 HOUR ON id = id", "ambiguous")]
    [InlineData("orders o JOIN payments p WITHIN 1 HOUR ON o.id < p.id", "a = b")]
    [InlineData("orders o JOIN payments p WITHIN 1 HOUR ON o.id = 1", "exactly one source")]
    [InlineData("orders o JOIN payments p WITHIN 1 HOUR ON buyer = p.id", "Use CAST")]
    [InlineData("orders a JOIN orders b WITHIN 1 HOUR ON a.id = b.id", "twice")]
    [InlineData("orders JOIN users ON buyer = city", "primary key")]
    [InlineData("orders FULL JOIN users ON buyer = name", "INNER or LEFT")]
    [InlineData("users JOIN orders ON buyer = name", "stream first")]
    public Task Join_is_rejected(string from, string reason) => AssertRejectedAsync($"SELECT * FROM {from} EMIT CHANGES;", reason);

    private int RepartitionTopicsOf(string sink) =>
        Regex.Matches(Sql.TopologyOf(sink).Describe(), @"\S+-repartition").Select(match => match.Value).Distinct().Count();
}
