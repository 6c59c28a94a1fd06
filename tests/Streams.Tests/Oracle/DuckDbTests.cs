using DuckDB.NET.Data;

namespace Platform.Streams.Tests.Oracle;

/// <summary>With caching, crashes and records out of order, the incremental results equal those of a batch query over the whole input.</summary>
public sealed class DuckDbTests
{
    private const int Seeds = 10;
    private const int Records = 200;
    private const int Disorder = 15;

    private const string Tables = """
        with l as (select * from input where side = 'L'), r as (select * from input where side = 'R'),
        lt as (select k, last(v order by n) v from l group by k having last(v order by n) is not null),
        rt as (select k, last(v order by n) v from r group by k having last(v order by n) is not null)
        """;

    private const string Pair = "coalesce(a.v, 'null') || '+' || coalesce(b.v, 'null')";

    [Theory]
    [InlineData("changes")]
    [InlineData("final")]
    public void Hopping_windows(string emit) => Compare(
        new Scenario("", "hopping") { Size = 30, Advance = 10, Grace = Disorder, Emit = emit },
        """
        select k || '|' || s || '|' || (s + 30) || '|' || count(*) || ',' || sum(v::int)
        from l, range(0, 2000, 10) w(s) where t >= s and t < s + 30 group by k, s
        """);

    [Theory]
    [InlineData("changes")]
    [InlineData("final")]
    public void Session_windows(string emit) => Compare(
        new Scenario("", "session") { Gap = 6, Grace = Disorder, Emit = emit },
        """
        , gaps as (select *, coalesce(t - lag(t) over (partition by k order by t) > 6, false)::int opens from l where k <> 'end'),
        sessions as (select *, sum(opens) over (partition by k order by t) s from gaps)
        select k || '|' || min(t) || '|' || max(t) || '|' || count(*) || ',' || sum(v::int) from sessions group by k, s
        """);

    [Fact]
    public void Sliding_windows() => Compare(
        new Scenario("", "sliding") { Size = 10, Grace = Disorder },
        """
        , starts as (select k, greatest(0, t - 10) s from l union select k, t + 1 from l)
        select k || '|' || s || '|' || (s + 10) || '|' || count(*) || ',' || sum(v::int)
        from l join starts using (k) where t between s and s + 10 and k <> 'end' group by k, s
        """);

    [Theory]
    [InlineData("inner")]
    [InlineData("left")]
    [InlineData("outer")]
    public void Stream_stream_joins(string kind) => Compare(
        new Scenario("", "stream-stream") { Kind = kind, Before = 2, After = 7, Grace = Disorder },
        $"select coalesce(a.k, b.k) || '|||' || {Pair} from l a {SqlOf(kind)} join r b on a.k = b.k and b.t between a.t - 2 and a.t + 7");

    [Theory]
    [InlineData("inner")]
    [InlineData("left")]
    [InlineData("outer")]
    public void Table_table_joins(string kind) => Compare(
        new Scenario("", "table-table") { Kind = kind },
        $"select coalesce(a.k, b.k) || '|||' || {Pair} from lt a {SqlOf(kind)} join rt b on a.k = b.k");

    [Theory]
    [InlineData("inner")]
    [InlineData("left")]
    public void Foreign_key_joins(string kind) => Compare(
        new Scenario("", "foreign-key") { Kind = kind },
        $"select a.k || '|||' || {Pair} from lt a {kind} join rt b on a.v[1] = b.k");

    // ksqlDB's issues 6854 and 7986: the sum went below zero, because a row was subtracted that had never been added.
    [Fact]
    public void A_sum_over_a_join_of_tables_that_change_between_commits()
    {
        var topology = new Topology("sums");
        var sums = topology.Table<string, string>("L")
            .LeftJoin(topology.Table<string, string>("R"), static (left, right) => $"{left[0]}{(right is null ? 0 : 1)}")
            .GroupBy(static row => row[..1]).Aggregate(static () => 0, static (sum, row) => sum + row[1] - '0', static (sum, row) => sum - row[1] + '0')
            .Where(static sum => sum != 0).Materialize();
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var inputs = Generate("table-table", random);
            var driver = new TopologyTestDriver(topology, isCaching: true);
            foreach (var input in inputs)
            {
                driver.Write(input.Side, input.Key, input.Value, input.Time);
                if (random.Next(10) == 0)
                    driver.Commit();
            }
            driver.Commit();

            Assert.Equal(
                Query(inputs, "select a.v[1] || '|' || count(*) from lt a join rt b using (k) group by a.v[1]"),
                driver.Query(sums).All().Select(static row => $"{row.Key}|{row.Value}"));
        }
    }

    private static string SqlOf(string kind) => kind == "outer" ? "full" : kind;

    private static void Compare(Scenario scenario, string sql)
    {
        for (var seed = 0; seed < Seeds; seed++)
        {
            var random = new Random(seed);
            var inputs = Generate(scenario.Operation, random);

            var results = CrashingRun.Of(scenario, inputs, random).FindAll(static result => result.Key != "end");

            var rows = scenario.IsTable
                ? Scenario.FinalRows(results)
                : [.. results.Select(static result => $"{result.Key}|||{result.Value}").Order(StringComparer.Ordinal)];
            Assert.Equal(Query(inputs, sql), rows);
        }
    }

    private static List<Input> Generate(string operation, Random random)
    {
        var isTable = operation is "table-table" or "foreign-key";
        var sides = isTable || operation == "stream-stream" ? "LR" : "L";
        var inputs = new List<Input>();
        for (var index = 0; index < Records; index++)
        {
            var value = isTable ? $"{"abcdef-"[random.Next(7)]}{index}" : $"{index}";
            var time = Math.Max(0, (2 * index) - random.Next(Disorder));
            inputs.Add(new($"{sides[random.Next(sides.Length)]}", $"{"abcdef"[random.Next(6)]}", isTable && random.Next(4) == 0 ? null : value, time));
        }
        // This record closes all windows.
        return isTable ? inputs : [.. inputs, new("L", "end", "0", 100_000)];
    }

    private static List<string> Query(List<Input> inputs, string sql)
    {
        using var database = new DuckDBConnection("DataSource=:memory:");
        database.Open();
        using var command = database.CreateCommand();
        command.CommandText = "set threads = 1; create table input(n int, side text, k text, v text, t bigint)";
        command.ExecuteNonQuery();
        using (var appender = database.CreateAppender("input"))
        {
            foreach (var (index, input) in inputs.Where(static input => input.Key != "end").Index())
                appender.CreateRow().AppendValue(index).AppendValue(input.Side).AppendValue(input.Key).AppendValue(input.Value).AppendValue(input.Time)
                    .EndRow();
        }
        command.CommandText = $"{Tables} {sql}";
        using var reader = command.ExecuteReader();
        var rows = new List<string>();
        while (reader.Read())
            rows.Add(reader.GetString(0));
        return [.. rows.Order(StringComparer.Ordinal)];
    }
}
