using Platform.Client.Producing;

namespace Platform.Streams.Tests;

public sealed class TopologyTests
{
    private static readonly TimeSpan Second = TimeSpan.FromSeconds(1);

    private readonly Topology _topology = new("app");

    [Fact]
    public void A_record_goes_to_the_first_branch_that_fits_and_branches_can_be_merged()
    {
        var branches = _topology.Stream<string, string>("in").SelectMany(static line => line.Split(' '))
            .Branch(static (_, word) => word.Length == 1, static (_, word) => word.Length <= 2);
        branches[0].Merge(branches[2]).To("out");
        branches[1].To("two");
        var driver = new TopologyTestDriver(_topology);

        driver.Write("in", "k", "a bb ccc");

        Assert.Equal(["a", "ccc"], driver.Read<string, string>("out").Select(static record => record.Value));
        Assert.Equal(["bb"], driver.Read<string, string>("two").Select(static record => record.Value));
    }

    // ksqlDB's issue 6616 and KAFKA-12446.
    [Fact]
    public void A_sum_does_not_dip_while_one_of_its_rows_is_updated()
    {
        _topology.Table<string, int>("hits").GroupBy(static _ => "x")
            .Aggregate(static () => 0, static (sum, hits) => sum + hits, static (sum, hits) => sum - hits).To("out");
        var driver = new TopologyTestDriver(_topology);

        driver.Write("hits", "a", 1);
        driver.Write("hits", "b", 2);
        driver.Write("hits", "a", 8);

        Assert.Equal([1, 3, 10], driver.Read<string, int>("out").Select(static record => record.Value));
    }

    [Fact]
    public void A_row_that_stops_fitting_a_filter_is_deleted_and_one_that_never_fitted_is_not()
    {
        _topology.Table<string, int>("in").Where(static value => value > 100).To("out");
        var driver = new TopologyTestDriver(_topology);

        foreach (var value in (int[])[1, 101, 2, 3])
            driver.Write("in", "k", value);

        Assert.Equal([101, null], driver.Read<string, int?>("out").Select(static record => record.Value));
    }

    [Fact]
    public void With_caching_only_the_last_update_of_a_key_before_a_commit_is_sent()
    {
        _topology.Stream<string, string>("in").GroupByKey().Count().To("out");
        var driver = new TopologyTestDriver(_topology, isCaching: true);

        foreach (var key in "abaa")
            driver.Write("in", $"{key}", "");
        driver.Commit();

        Assert.Equal([("a", 3L), ("b", 1L)], driver.Read<string, long>("out").Select(static record => (record.Key, record.Value)));
    }

    [Fact]
    public void A_stream_joins_a_global_table_on_any_key()
    {
        var cities = _topology.GlobalTable<string, string>("cities");
        _topology.Stream<int, string>("orders").LeftJoin(cities, static (_, code) => code, static (code, city) => city ?? $"unknown {code}").To("out");
        var driver = new TopologyTestDriver(_topology);

        driver.Write("cities", "B", "Berlin");
        driver.Write("orders", 1, "B");
        driver.Write("orders", 2, "X");

        Assert.Equal(["Berlin", "unknown X"], driver.Read<int, string>("out").Select(static record => record.Value));
    }

    [Fact]
    public void Stream_time_survives_a_restart_so_a_closed_window_stays_closed()
    {
        var counts = _topology.Stream<string, string>("in").GroupByKey().Tumbling(Second, TimeSpan.Zero).WithRetention(Second * 60).Count().Materialize();
        var driver = new TopologyTestDriver(_topology);
        driver.Write("in", "k", "", 0);
        driver.Write("in", "k", "", 5_000);

        driver.Restart();
        driver.Write("in", "k", "", 1);

        Assert.Equal(1, driver.LateRecords);
        Assert.Equal([(0L, 1L), (5_000L, 1L)],
            driver.Query(counts).Fetch("k", DateTimeOffset.UnixEpoch, DateTimeOffset.MaxValue).Select(static row => (row.Key.Start, row.Value)));
        Assert.False(driver.Query(counts).TryGet(new("k", 4_000, 5_000), out _));
    }

    [Fact]
    public void Expired_windows_and_joined_records_leave_the_stores()
    {
        var stream = _topology.Stream<string, string>("L");
        stream.OuterJoin(_topology.Stream<string, string>("R"), JoinWindows.Within(Second, Second), static (left, right) => left + right).To("out");
        stream.GroupByKey().Sliding(Second, Second).EmitFinal().Count().To("counts");
        var driver = new TopologyTestDriver(_topology);

        for (var second = 0; second < 500; second++)
            driver.Write("L", $"{second}", "", second * 1_000);

        Assert.InRange(driver.StoredEntries, 1, 50);
    }

    [Fact]
    public void More_timers_than_fit_in_memory_all_fire_in_order()
    {
        _topology.Stream<int, string>("in").GroupByKey().Tumbling(Second, Second * 10).EmitFinal().Count().ToStream()
            .SelectKey(static (window, _) => window.Key).To("out");
        var driver = new TopologyTestDriver(_topology, isCaching: true);
        for (var key = 0; key < 5_000; key++)
        {
            driver.Write("in", key, "", key);
            if (key % 1_500 == 0)
                driver.Commit();
        }

        driver.Write("in", -1, "", 60_000);
        driver.Commit();

        Assert.Equal(Enumerable.Range(0, 5_000), driver.Read<int, long>("out").Select(static record => record.Key));
    }

    [Fact]
    public void An_unreadable_record_is_skipped_with_its_position_and_the_reason()
    {
        _topology.Stream<string, int[]>("in").To("out");
        var driver = new TopologyTestDriver(_topology);

        driver.Write(new ProducerRecord("in", "[1,"u8.ToArray()));
        driver.Write(new ProducerRecord("in", "[1]"u8.ToArray()) { Timestamp = -1 });
        driver.Write(new ProducerRecord("in", "[2]"u8.ToArray()));

        Assert.Equal([0L, 1L], driver.Skipped.Select(static record => record.Offset));
        Assert.Equal("The timestamp -1 is negative.", driver.Skipped[1].Reason);
        Assert.Equal([2], Assert.Single(driver.Read<string, int[]>("out")).Value);
    }

    [Fact]
    public void An_exception_of_a_function_names_the_record()
    {
        _topology.Stream<string, int>("in").Select(static value => 1 / value).To("out");

        var error = Assert.Throws<StreamsException>(() => new TopologyTestDriver(_topology).Write("in", "k", 0));

        Assert.StartsWith("Processing failed for the record at offset 0 of in-0", error.Message);
    }

    [Theory]
    [InlineData(TimerClock.StreamTime)]
    [InlineData(TimerClock.WallClock)]
    public void A_processor_keeps_records_in_a_store_until_its_timer_fires(TimerClock clock)
    {
        var latest = _topology.AddStore<string, int>("latest");
        _topology.Stream<string, int>("in").Process<string, int>(context =>
        {
            var store = context.GetStore(latest);
            context.Schedule(Second, clock, _ =>
            {
                foreach (var row in store.All())
                {
                    context.Forward(row.Key, row.Value);
                    store.Delete(row.Key);
                }
            });
            return record => store.Put(record.Key, record.Value);
        }, latest).To("out");
        var driver = new TopologyTestDriver(_topology);
        driver.Write("in", "c", 1, 100);
        driver.Write("in", "a", 2, 999);
        Assert.Empty(driver.Read<string, int>("out"));

        driver.Restart();
        driver.Write("in", "b", 3, 1_000);
        driver.AdvanceWallClock(Second);

        Assert.Equal([("a", 2), ("b", 3), ("c", 1)], driver.Read<string, int>("out").Select(static record => (record.Key, record.Value)));
        Assert.Empty(driver.Query(latest).All());
    }

    [Fact]
    public void Adding_a_filter_or_another_topic_does_not_rename_a_store()
    {
        var changed = new Topology("app");
        changed.Stream<string, string>("other").GroupByKey().Count();

        var before = _topology.Stream<string, string>("in").GroupByKey().Count().Materialize();
        var after = changed.Stream<string, string>("in").Where(static value => value != "").GroupByKey().Count().Materialize();

        Assert.Equal("aggregate-in", before.Name);
        Assert.Equal(before.Name, after.Name);
    }

    [Fact]
    public void The_description_shows_subtopologies_topics_and_stores()
    {
        _topology.Stream<string, string>("in").SelectKey(static (_, value) => value).Repartition().GroupByKey().Count();

        Assert.Equal("""
            Subtopology 0
              1. read in
              2. select key <- 1
              3. write app-keyed-in-repartition <- 2
            Subtopology 1
              1. read app-keyed-in-repartition
              2. aggregate <- 1 (store aggregate-in)

            """, _topology.Describe());
    }
}
