using Platform.Client.Producing;

namespace Platform.Streams.Tests;

/// <summary>A deletion never becomes the number 0.</summary>
public sealed class TombstoneTests
{
    private readonly Topology _topology = new("app");

    [Fact]
    public void A_deleted_number_stays_a_tombstone_through_stateless_steps_and_a_repartition_topic()
    {
        _topology.Table<string, long>("in").ToStream().Select(static count => count + 1).SelectKey(static (key, _) => $"{key}!").Repartition().To("out");

        Assert.Equal([6, null], WriteAndDelete().Read<string, long?>("out").Select(static record => record.Value));
    }

    [Fact]
    public void A_tombstone_deletes_a_number_from_a_table_and_is_not_counted()
    {
        var stream = _topology.Stream<string, long>("in");
        var table = stream.ToTable().Materialize();
        stream.GroupBy(static number => number).Count().To("counts");

        var driver = WriteAndDelete();

        Assert.Empty(driver.Query(table).All());
        Assert.Equal([(5, 1)], driver.Read<long, long>("counts").Select(static record => (record.Key, record.Value)));
    }

    [Fact]
    public void A_merged_session_is_deleted_with_a_tombstone()
    {
        _topology.Stream<string, string>("in").GroupByKey().Session(TimeSpan.FromSeconds(1), TimeSpan.Zero).Count()
            .ToStream().SelectKey(static (window, _) => window.Key).To("out");
        var driver = new TopologyTestDriver(_topology);

        driver.Write("in", "k", "a", timestamp: 1);
        driver.Write("in", "k", "b", timestamp: 2);

        Assert.Equal([false, true, false], driver.Read<string, long>("out").Select(static record => record.IsTombstone));
    }

    private TopologyTestDriver WriteAndDelete()
    {
        var driver = new TopologyTestDriver(_topology);
        driver.Write("in", "k", 5L);
        driver.Write(new ProducerRecord("in", null, "k"u8.ToArray()));
        return driver;
    }
}
