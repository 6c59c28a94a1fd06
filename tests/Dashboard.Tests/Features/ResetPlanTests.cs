using Platform.Operations.Admin;

namespace Platform.Dashboard.Tests.Features;

public sealed class ResetPlanTests
{
    private static readonly TopicPartition Orders = new("orders", 0);
    private static readonly TopicPartition New = new("orders", 1);

    [Theory]
    [InlineData(ResetTo.Earliest, 0, 10, 40)]
    [InlineData(ResetTo.Latest, 0, 100, -50)]
    [InlineData(ResetTo.Offset, 60, 60, -10)]
    [InlineData(ResetTo.By, -5, 45, 5)]
    [InlineData(ResetTo.By, 1_000, 100, -50)]
    [InlineData(ResetTo.By, long.MaxValue, 100, -50)]
    [InlineData(ResetTo.Offset, 3, 10, 40)]
    public void A_partition_goes_on_at_an_offset_that_exists(ResetTo to, long number, long next, long again)
    {
        var row = Plan(new ResetWish(to, number, ""), []).Single(row => row.Partition == Orders);

        Assert.Equal((next, again), (row.Next, row.Again));
    }

    [Fact]
    public void A_time_after_the_last_record_is_the_end() =>
        Assert.All(Plan(new ResetWish(ResetTo.Time, 1, ""), new() { [Orders] = -1 }), row => Assert.Equal(100, row.Next));

    [Fact]
    public void A_partition_without_an_offset_is_not_moved_by_some_records() =>
        Assert.Equal([Orders], Plan(new ResetWish(ResetTo.By, 1, ""), []).Select(row => row.Partition));

    [Fact]
    public void An_offset_beyond_the_log_end_does_not_count_as_records_to_consume_again()
    {
        static Dictionary<TopicPartition, long> At(long offset) => new() { [Orders] = offset };

        var rows = ResetPlan.Of(new ResetWish(ResetTo.Earliest, 0, ""), committed: At(500), starts: At(0), ends: At(10), found: At(0));

        Assert.Equal(10, Assert.Single(rows).Again);
    }

    [Fact]
    public void Only_partitions_that_the_other_group_has_read_follow_it() =>
        Assert.Equal([New], Plan(new ResetWish(ResetTo.Group, 0, "other"), new() { [New] = 20 }).Select(row => row.Partition));

    private static IReadOnlyList<ResetRow> Plan(ResetWish wish, Dictionary<TopicPartition, long> found) => ResetPlan.Of(
        wish, new Dictionary<TopicPartition, long> { [Orders] = 50 }, new Dictionary<TopicPartition, long> { [Orders] = 10, [New] = 10 },
        new Dictionary<TopicPartition, long> { [Orders] = 100, [New] = 100 }, found);
}
