using Platform.Sql.Planning;

namespace Platform.Sql.Tests.Planning;

public sealed class AggregationQueryTests : PlanningTest
{
    [Fact]
    public async Task Windowed_sum_over_a_stream_without_a_key_is_pushed()
    {
        Sql.Topics["order-events"] = new("order-events", 1, 1, null);
        await Sql.ExecuteAsync("""
            DROP STREAM orders;
            CREATE STREAM orders (order_id VARCHAR, user_id VARCHAR, amount DOUBLE) WITH (KAFKA_TOPIC='order-events', VALUE_FORMAT='JSON');
            """);
        var result = await Sql.SelectAsync(
            "SELECT user_id, SUM(amount) AS total_spend FROM orders WINDOW TUMBLING (SIZE 10 MINUTES) GROUP BY user_id EMIT CHANGES;");
        Write("order-events", null, "{'user_id':'ann','amount':1.5}");
        Write("order-events", null, "{'user_id':'ann','amount':2}", 599_999);
        Write("order-events", null, "{'user_id':'ann','amount':4}", 600_000);

        Assert.Equal("`USER_ID` STRING, `TOTAL_SPEND` DOUBLE", ColumnText.Of(result.Query.Columns));
        Assert.Equal(["ann,1.5", "ann,3.5", "ann,4"], Print(result));
    }

    [Theory]
    [InlineData("id", false)]
    [InlineData("buyer", true)]
    public async Task Only_a_new_key_needs_a_repartition_topic(string column, bool repartitions)
    {
        await Sql.ExecuteAsync($"CREATE TABLE t AS SELECT {column}, COUNT(*) FROM orders GROUP BY {column};");

        Assert.Equal(repartitions, Sql.TopologyOf("T").Describe().Contains("repartition", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Having_deletes_only_groups_that_were_sent()
    {
        await Sql.ExecuteAsync("CREATE TABLE t AS SELECT id, SUM(paid) AS total FROM payments GROUP BY id HAVING SUM(paid) > 10;");
        foreach (var paid in new[] { 5, 10, -10, -1 })
            Write("payments", "1", $"{{'paid':{paid}}}");

        Assert.Equal(["1={TOTAL:15}", "1=null"], Read("T"));
        Assert.Empty(await SelectAsync("SELECT * FROM t;"));
    }

    [Fact]
    public async Task Row_with_a_null_in_its_group_is_dropped()
    {
        Write("orders", "1", "{'amount':1}");
        Write("orders", "1", "{'buyer':'ann','amount':1}");

        Assert.Equal(["ann,2,1"], await SelectAsync("SELECT buyer, amount * 2, COUNT(*) FROM orders GROUP BY buyer, amount EMIT CHANGES;"));
    }

    [Fact]
    public async Task Table_row_moves_between_groups_and_leaves_by_the_filter()
    {
        await Sql.ExecuteAsync("CREATE TABLE t AS SELECT city, SUM(age) AS years FROM users WHERE age < 100 GROUP BY city;");
        Write("users", "'ann'", "{'city':'Oslo','age':30}");
        Write("users", "'ann'", "{'city':'Oslo','age':31}");
        Write("users", "'ann'", "{'city':'Rome','age':31}");
        Write("users", "'ann'", "{'city':'Rome','age':100}");

        Assert.Equal(["Oslo={YEARS:30}", "Oslo={YEARS:31}", "Oslo={YEARS:0}", "Rome={YEARS:31}", "Rome={YEARS:0}"], Read("T"));
    }

    [Fact]
    public async Task Merged_sessions_are_deleted_from_the_sink()
    {
        await Sql.ExecuteAsync("CREATE TABLE t AS SELECT id, COUNT(*) AS n FROM payments WINDOW SESSION (10 MILLISECONDS) GROUP BY id;");
        foreach (var time in new[] { 0, 20, 10 })
            Write("payments", "1", "{}", time);

        Assert.Equal(["1,0,0,1", "1,20,20,1", "delete 1,0,0,null", "delete 1,20,20,null", "1,0,20,3"], await SelectAsync("SELECT * FROM t EMIT CHANGES;"));
    }

    [Fact]
    public async Task Emit_final_sends_a_window_when_it_closes()
    {
        foreach (var time in new[] { 0, 9, 10 })
            Write("payments", "1", "{}", time);

        Assert.Equal(["10,2"], await SelectAsync("SELECT WINDOWEND, COUNT(*) FROM payments WINDOW TUMBLING (SIZE 10 MILLISECONDS) GROUP BY id EMIT FINAL;"));
    }

    [Fact]
    public async Task Execution_plan_lists_the_steps_and_only_the_used_columns()
    {
        var result = await Sql.SelectAsync("SELECT buyer, COUNT(*) AS n FROM orders WHERE amount > 1 GROUP BY buyer EMIT CHANGES;");
        var steps = ExecutionPlanText.Of(result.Query.Plan).Split('\n');

        Assert.Equal(["Read", "Filter", "Group", "Aggregate", "Select"], steps.Select(step => step.Split(' ')[1]));
        Assert.EndsWith("[AMOUNT, BUYER]", steps[0], StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("amount, COUNT(*) FROM orders GROUP BY buyer", "no single value")]
    [InlineData("buyer FROM orders GROUP BY buyer", "needs an aggregate function")]
    [InlineData("SUM(COUNT(*)) FROM orders GROUP BY buyer", "an argument of SUM")]
    [InlineData("MAX(age) FROM users GROUP BY city", "cannot aggregate a table")]
    [InlineData("COUNT(*) FROM users WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY city", "only to streams")]
    [InlineData("* FROM orders WINDOW TUMBLING (SIZE 1 HOUR)", "needs GROUP BY")]
    [InlineData("COUNT(*) FROM orders WINDOW HOPPING (SIZE 1 DAY, ADVANCE BY 1 MILLISECOND) GROUP BY id", "ADVANCE BY")]
    [InlineData("COUNT(*) FROM orders WINDOW TUMBLING (SIZE 1 DAY, RETENTION 1 HOUR) GROUP BY id", "RETENTION")]
    public Task Query_is_rejected(string query, string reason) => AssertRejectedAsync($"SELECT {query} EMIT CHANGES;", reason);
}
