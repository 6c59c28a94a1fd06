using System.Text;
using System.Text.RegularExpressions;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Sql.Planning;
using Platform.Streams;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Sql.Tests.Planning;

/// <summary>
/// Pins the names and the bytes of stored state. Never rewrite the file: existing queries depend on it. A change needs
/// a new plan version, with the old rules kept for older queries.
/// </summary>
public sealed class StateFormatTests : PlanningTest
{
    /// <summary>The sequence number of a BY_OFFSET function, which comes from the clock.</summary>
    private const string SequenceNumber = "(?<=0B0403)([89A-F].){8}[0-7].";

    private static readonly string[] Queries =
    [
        """
        TABLE q AS SELECT buyer, COUNT(*), SUM(amount), AVG(amount), MIN(amount), MAX(buyer), COLLECT_LIST(amount),
          COLLECT_SET(amount), COUNT_DISTINCT(amount), TOPK(amount, 2), TOPKDISTINCT(amount, 2), HISTOGRAM(buyer),
          EARLIEST_BY_OFFSET(tags), LATEST_BY_OFFSET(amount, 2), STDDEV_SAMP(amount), CORRELATION(amount, id),
          SUM(CAST(amount AS DECIMAL(9, 2))) FROM orders GROUP BY buyer
        """,
        "TABLE q AS SELECT id, COUNT(*) FROM orders WINDOW TUMBLING (SIZE 1 HOUR) GROUP BY id EMIT FINAL",
        "TABLE q AS SELECT id, buyer, COUNT(*) FROM orders WINDOW SESSION (1 MINUTE) GROUP BY id, buyer",
        "TABLE q AS SELECT city, SUM(age) FROM users GROUP BY city",
        "TABLE q AS SELECT * FROM users WHERE age > 1",
        "TABLE q AS SELECT u.name, country FROM users u JOIN cities c ON u.city = c.name",
        "STREAM q AS SELECT buyer, city FROM orders JOIN users ON buyer = name",
        "STREAM q AS SELECT * FROM orders o LEFT JOIN payments p WITHIN 1 HOUR GRACE PERIOD 1 HOUR ON o.id = p.id",
    ];

    private static readonly (string Topic, string Key, string Value)[] Records =
    [
        ("cities", "'Oslo'", "{'country':'NO'}"), ("users", "'ann'", "{'city':'Oslo','age':30}"),
        ("orders", "1", "{'buyer':'ann','amount':5,'tags':['a']}"), ("orders", "2", "{'buyer':'ann','amount':7}"),
        ("payments", "1", "{'paid':5}"),
    ];

    [Theory]
    [InlineData(0)]
    [InlineData(1)]
    public async Task Each_plan_version_keeps_its_stores_and_their_bytes(int version)
    {
        var lines = new List<string>();
        foreach (var text in Queries)
        {
            var definition = (await Sql.ExecuteAsync($"CREATE {text};"))!.Change!.Query!;
            var query = QueryCompiler.Compile(definition with { PlanVersion = version }, "app", null, Sql.Errors.Add);
            lines.Add($"{StateLayout.Of(query)}");
            lines.AddRange(Streams.Runtime.InternalTopicSetup.NamesOf(query.Topology.Plan));
            lines.AddRange(EntriesOf(query).Select(static entry => Regex.Replace(entry, SequenceNumber, "-clock-")));
            await Sql.ExecuteAsync($"DROP {definition.Sink.Kind} q DELETE TOPIC;");
        }

        var file = Repository.PathOf("tests/Sql.Tests/Planning/state-format.txt");
        Assert.Equal(await File.ReadAllLinesAsync(file), lines);
    }

    [Theory]
    [InlineData(0, """{"V":3}""")]
    [InlineData(1, """{"V":1}""")]
    public async Task An_older_query_keeps_the_quotes_of_JSON_RECORDS(int version, string expected)
    {
        var plan = await Sql.ExecuteAsync("""
            CREATE STREAM q AS SELECT id, LEN(JSON_RECORDS('{"a":"b"}')['a']) AS v FROM orders;
            """);
        var definition = plan!.Change!.Query! with { PlanVersion = version };
        var driver = new TopologyTestDriver(QueryCompiler.Compile(definition, "app", null, Sql.Errors.Add).Topology);

        driver.Write(new ProducerRecord("orders", Json("{}"), Json("1")) { Timestamp = 0 });

        Assert.Equal(Json(expected), Assert.Single(driver.ReadSerialized("Q")).Value!.Value.ToArray());
    }

    [Fact]
    public void A_plan_with_reordered_aggregates_cannot_use_the_stored_state()
    {
        var stored = new StateLayout(["store"], ["MIN(A)", "MAX(A)"]);

        Assert.Null(new StateLayout(["store"], ["MIN(A)", "MAX(A)"]).ConflictWith(stored));
        Assert.Contains("has stored", new StateLayout(["store"], ["MAX(A)", "MIN(A)"]).ConflictWith(stored));
    }

    private static IEnumerable<string> EntriesOf(PersistentQuery query)
    {
        var environment = new TaskEnvironment { OpenGlobalStore = static _ => new MemoryByteStore() };
        var task = new LocalTopology(query.Topology.Plan, environment, environment.OpenGlobalStore, static _ => { });
        foreach (var (topic, key, value) in Records.Where(record => task.Reads(record.Topic)))
            task.Process(new(new TopicPartition(topic, 0), 0, 1_000, Json(key), Json(value), default));
        task.Commit();
        return task.Graphs.SelectMany(static graph => graph.States)
            .SelectMany(static state => state.Store.Scan([], [byte.MaxValue]))
            .Select(static entry => $"  {Convert.ToHexString(entry.Key)} {Convert.ToHexString(entry.Value)}");
    }

    private static byte[] Json(string text) => Encoding.UTF8.GetBytes(text.Replace('\'', '"'));
}
