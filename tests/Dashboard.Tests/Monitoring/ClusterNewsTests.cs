using Platform.Client.Metadata;

namespace Platform.Dashboard.Tests.Monitoring;

public sealed class ClusterNewsTests
{
    private static readonly SamplePlan All = SamplePlan.For(0, partitions: 10_000);
    private readonly ClusterNews _news = new();

    [Fact]
    public void Of_a_large_cluster_only_groups_are_asked_once_its_rates_have_come_to_rest()
    {
        Assert.Equal(All, Ask(second: 0, written: 7, topicsChangedAt: 3));
        Assert.Equal(All, Ask(second: 10, written: 7, topicsChangedAt: 3));

        Assert.Equal(All with { Topics = false, Offsets = false, StartOffsets = false, LogSizes = false }, Ask(second: 20, written: 7, topicsChangedAt: 3));
    }

    [Fact]
    public void What_was_written_moves_offsets_and_not_the_list_of_topics()
    {
        Rest();

        Assert.Equal(All with { Topics = false }, Ask(second: 20, written: 8, topicsChangedAt: 3));
    }

    [Fact]
    public void A_topic_that_changed_asks_for_everything()
    {
        Rest();

        Assert.Equal(All, Ask(second: 20, written: 7, topicsChangedAt: 4));
    }

    [Fact]
    public void After_a_minute_all_is_asked_again_one_question_a_round()
    {
        Rest();
        var none = All with { Topics = false, Offsets = false, StartOffsets = false, LogSizes = false };

        var rounds = Enumerable.Range(10 + ClusterNews.LongestSeconds, 5).Select(second => Ask(second, written: 7, topicsChangedAt: 3));

        Assert.Equal(
            [none with { Topics = true }, none with { Offsets = true }, none with { StartOffsets = true }, none with { LogSizes = true }, none], rounds);
    }

    [Fact]
    public void Brokers_that_do_not_tell_are_asked_each_time()
    {
        for (var second = 0; second < 50; second += 10)
            Assert.Equal(All, Ask(second, written: 7, topicsChangedAt: null));
    }

    private void Rest()
    {
        Ask(second: 0, written: 7, topicsChangedAt: 3);
        Ask(second: 10, written: 7, topicsChangedAt: 3);
    }

    private SamplePlan Ask(long second, double written, double? topicsChangedAt) => _news.Trim(
        All, second, [new BrokerInfo(1, "localhost", 9092, null)],
        new Dictionary<int, BrokerCounters> { [1] = new(written, 0, 0) { TopicsChangedAt = topicsChangedAt } });
}
