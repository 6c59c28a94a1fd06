using Platform.Client.Metadata;

namespace Platform.Dashboard.Tests.Monitoring;

public sealed class ClusterNewsTests
{
    private static readonly SamplePlan All = SamplePlan.For(0, partitions: 10_000);
    private static readonly SamplePlan None = All with { Topics = false, Offsets = false, StartOffsets = false, LogSizes = false };
    private readonly ClusterNews _news = new();

    [Fact]
    public void Of_a_large_cluster_only_groups_are_asked_once_its_rates_have_come_to_rest()
    {
        Assert.Equal(All, Ask(second: 0, written: 7, topicsChangedAt: 3));
        Assert.Equal(None with { Topics = true, Offsets = true }, Ask(second: 10, written: 7, topicsChangedAt: 3));

        Assert.Equal(None, Ask(second: 20, written: 7, topicsChangedAt: 3));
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
    public void After_a_minute_offsets_and_sizes_are_asked_for_again_one_question_a_round()
    {
        Rest();

        var rounds = Enumerable.Range(10 + ClusterNews.LongestSeconds, 4).Select(second => Ask(second, written: 7, topicsChangedAt: 3));

        Assert.Equal([None with { Offsets = true }, None with { StartOffsets = true }, None with { LogSizes = true }, None], rounds);
    }

    [Fact]
    public void Topics_are_asked_for_again_when_the_answer_did_not_come()
    {
        Rest();

        _news.Forget(nameof(SamplePlan.Topics));

        Assert.Equal(None with { Topics = true }, Ask(second: 20, written: 7, topicsChangedAt: 3));
    }

    [Fact]
    public void Groups_are_listed_less_often_until_somebody_watches_or_a_broker_does_not_tell()
    {
        var rounds = new long[] { 0, 10, 20, 30, 40 }.Select(second => Ask(second, written: 7, topicsChangedAt: 3, pause: 10).GroupList);

        Assert.Equal([true, true, false, true, false], rounds.ToList());
        Assert.True(Ask(second: 50, written: 7, topicsChangedAt: null, pause: 10).GroupList);
        Assert.True(Ask(second: 51, written: 7, topicsChangedAt: 3, pause: 1).GroupList);
    }

    [Fact]
    public void Groups_are_listed_twice_after_leaders_changed_though_nobody_watches()
    {
        Rest();

        Assert.True(Ask(second: 20, written: 7, topicsChangedAt: 4, pause: 10).GroupList);
        Assert.True(Ask(second: 30, written: 7, topicsChangedAt: 4, pause: 10).GroupList);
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

    private SamplePlan Ask(long second, double written, double? topicsChangedAt, long pause = 1) => _news.Trim(
        All, second, pause, [new BrokerInfo(1, "localhost", 9092, null)],
        new Dictionary<int, BrokerCounters> { [1] = new(written, 0, 0) { TopicsChangedAt = topicsChangedAt } });
}
