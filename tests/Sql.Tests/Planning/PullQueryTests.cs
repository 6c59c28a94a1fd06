using Platform.Sql.Planning;

namespace Platform.Sql.Tests.Planning;

public sealed class PullQueryTests : PlanningTest
{
    private const string Sums = "CREATE TABLE sums AS SELECT buyer, id, SUM(amount) AS total FROM orders GROUP BY buyer, id;";

    [Theory]
    [InlineData("buyer = 'ann' AND 1 = id", "ann 1")]
    [InlineData("buyer IN ('ann', 'bob', 'ann') AND id = 1 + 1 AND total > 0", "ann 2; bob 2")]
    [InlineData("(buyer = 'ann' AND id = 1) OR (buyer = 'bob' AND id = 2)", "ann 1; bob 2")]
    [InlineData("buyer = 'ann'", "scan")]
    [InlineData("buyer = 'ann' AND id = total", "scan")]
    [InlineData("buyer = 'ann' AND id = 1.5", "scan")]
    [InlineData("buyer = 'ann' AND NOT id = 1", "scan")]
    [InlineData("(buyer = 'ann' AND id = 1) OR total = 1", "scan")]
    public async Task Keys_are_looked_up_when_the_condition_fixes_all_key_columns(string condition, string keys)
    {
        await Sql.ExecuteAsync(Sums);
        var query = (TablePullQuery)(await Sql.SelectAsync($"SELECT * FROM sums WHERE {condition};")).Query;

        Assert.Equal(keys, query.Keys is null ? "scan" : string.Join("; ", query.Keys.Select(key => string.Join(' ', key.Columns))));
    }

    [Fact]
    public async Task Final_results_stay_readable_after_their_windows_close()
    {
        await Sql.ExecuteAsync("CREATE TABLE closed AS SELECT id, COUNT(*) AS n FROM payments WINDOW TUMBLING (SIZE 10 SECONDS) GROUP BY id EMIT FINAL;");

        foreach (var timestamp in (long[])[1_000, 2_000, 15_000, 60_000])
            Write("payments", "1", "{'paid':1}", timestamp);

        Assert.Equal(["0,2", "10000,1"], await SelectAsync("SELECT WINDOWSTART, n FROM closed WHERE id = 1;"));
    }

    [Fact]
    public async Task Lookup_in_a_windowed_table_finds_each_window_of_the_key()
    {
        await Sql.ExecuteAsync("CREATE TABLE t AS SELECT id, COUNT(*) AS n FROM payments WINDOW TUMBLING (SIZE 1 SECOND) GROUP BY id;");
        foreach (var time in new[] { 0, 1_000, 1_001, 2_000 })
            Write("payments", "1", "{}", time);
        Write("payments", "2", "{}", 2_000);
        var result = await Sql.SelectAsync("SELECT *, ROWTIME FROM t WHERE id = 1 AND WINDOWSTART >= '1970-01-01T00:00:01';");

        Assert.Equal("`ID` INTEGER KEY, `WINDOWSTART` BIGINT KEY, `WINDOWEND` BIGINT KEY, `N` BIGINT, `ROWTIME` BIGINT", ColumnText.Of(result.Query.Columns));
        Assert.Equal(["1,1000,2000,2,1001", "1,2000,3000,1,2000"], Print(result));
    }

    [Fact]
    public async Task Filtered_table_deletes_a_row_that_stops_passing()
    {
        await Sql.ExecuteAsync("CREATE TABLE adults AS SELECT name, age FROM users WHERE age >= 18;");
        Write("users", "'kid'", "{'age':5}");
        Write("users", "'ann'", "{'age':30}");
        Write("users", "'bob'", "{'age':40}");
        Write("users", "'ann'", "{'age':3}");

        Assert.Equal(["ann={AGE:30}", "bob={AGE:40}", "ann=null"], Read("ADULTS"));
        Assert.Equal(["bob,40"], await SelectAsync("SELECT * FROM adults;"));
    }

    [Fact]
    public async Task Read_only_table_is_queryable_and_writes_no_topic()
    {
        await Sql.ExecuteAsync("CREATE SOURCE TABLE t (h BYTES HEADER('h'), name STRING PRIMARY KEY, age INT) WITH (KAFKA_TOPIC='users', FORMAT='JSON');");
        Write("users", "'ann'", "{'age':30}");

        Assert.Equal(["ann,null,30"], await SelectAsync("SELECT * FROM t WHERE name = 'ann';"));
        Assert.Single(Read("users"));
    }

    [Fact]
    public async Task One_bound_on_a_text_key_needs_only_range_scans()
    {
        Sql.Settings = Sql.Settings.With("ksql.query.pull.table.scan.enabled", "false");
        await Sql.ExecuteAsync("CREATE TABLE t AS SELECT name, age FROM users;");
        await Sql.ExecuteAsync("INSERT INTO users VALUES ('ann', '', 1); INSERT INTO users VALUES ('bob', '', 2);");

        Assert.Equal(["bob,2"], await SelectAsync("SELECT * FROM t WHERE name > 'b' AND age > 0;"));
        await AssertRejectedAsync("SELECT * FROM t WHERE name > 'b' OR age > 0;", "table scan");
    }

    [Theory]
    [InlineData("SELECT * FROM users;", "CREATE SOURCE TABLE")]
    [InlineData("SELECT * FROM orders PARTITION BY buyer;", "EMIT CHANGES")]
    [InlineData("SELECT ROWOFFSET FROM orders;", "EMIT CHANGES")]
    [InlineData("SELECT * FROM sums WHERE total > 1;", "table scan")]
    public async Task Query_is_rejected(string query, string reason)
    {
        Sql.Settings = Sql.Settings.With("ksql.query.pull.table.scan.enabled", "false");
        await Sql.ExecuteAsync(Sums);

        await AssertRejectedAsync(query, reason);
    }
}
