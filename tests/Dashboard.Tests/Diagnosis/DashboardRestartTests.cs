using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>A dashboard that has just started claims nothing that it has not measured.</summary>
public sealed class DashboardRestartTests : WatchedGroup
{
    private const int MessagesIn = 0;
    private const int Consumed = 1;
    private const int TotalLag = 5;

    private readonly List<ClusterSnapshot> _samples = [];

    public DashboardRestartTests() => Sampler.OnRound(() => _samples.Add(Sampler.Current.Snapshot!));

    [Fact]
    public async Task A_group_that_stalled_before_the_start_is_unknown_until_it_is_reported()
    {
        Skip(seconds: 90);

        await WatchAsync(seconds: 60, _ => Flow(members: 1, committed: 0));

        Assert.Equal(60, Problems.Count);
        Assert.Equal(HealthLevel.Unknown, Verdict.Level);
        Assert.EndsWith("whether these groups keep up: billing.", Verdict.Sentence);
        Assert.False(Assert.Single(Sampler.Current.Findings).Finding.RaisesAlert);

        await WatchAsync(seconds: 2, _ => Flow(members: 1, committed: 0));

        Assert.Equal(HealthLevel.Degraded, Assert.Single(Sampler.Current.Findings).Finding.Level);
    }

    [Fact]
    public async Task A_slow_group_is_unknown_until_its_trend_is_known()
    {
        Skip(seconds: 400);

        await WatchAsync(seconds: 60, second => Flow(members: 1, committed: second * Rate / 2));

        Assert.Equal(60, Problems.Count);
        Assert.Equal(HealthLevel.Degraded, Verdict.Level);
    }

    [Theory]
    [InlineData(5)]
    [InlineData(30)]
    public async Task A_group_whose_lag_is_younger_than_a_stall_is_healthy_at_once(int interval)
    {
        Skip(seconds: 302);

        await WatchAsync(seconds: 150, second => Flow(members: 1, (second - second % interval) * Rate - 15));

        Assert.Empty(Problems);
    }

    [Fact]
    public async Task Without_the_age_of_its_lag_a_group_is_unknown_until_its_first_commit()
    {
        Orders.RecordAt = position => new NextRecord(position.Offset, NextRecordKind.Unreadable);
        Skip(seconds: 300);

        await WatchAsync(seconds: 150, second => Flow(members: 1, (second - second % 5) * Rate - 15));

        Assert.Equal(4, Problems.Count);
    }

    [Fact]
    public async Task A_group_that_starts_with_old_lag_after_the_dashboard_does_not_make_it_unknown()
    {
        Skip(seconds: 300);
        await WatchAsync(seconds: 5, _ => { });

        await WatchAsync(seconds: 20, _ => Flow(members: 1, committed: 0));

        Assert.Empty(Problems);
    }

    [Fact]
    public async Task The_status_is_unknown_and_the_total_lag_is_a_gap_until_all_groups_have_been_read()
    {
        Orders.At("orders", 0, 0, 500).WithGroup("billing", "Empty", 0, "orders", 100)
            .WithGroup("audit", "Empty", 0, "orders", 490).Unanswered.Add("billing");

        await WatchAsync(seconds: 4, second => Orders.IsLoadingGroups = second <= 2);
        await WatchAsync(seconds: 1, _ => Orders.Unanswered.Clear());

        Assert.Equal(4, Problems.Count);
        Assert.Equal([null, null, null, null, 410], Curve(ChartSeries.Cluster, TotalLag));
    }

    [Theory]
    [InlineData(true, 400)]
    [InlineData(false, 0)]
    public async Task The_empty_group_list_of_a_broker_that_is_starting_is_not_a_lag_of_zero(bool hasGroup, int lag)
    {
        const string Offsets = "__consumer_offsets";
        Orders.At("orders", 0, 0, 500).WithTopic(Offsets, isInternal: true);

        await WatchAsync(seconds: 3, second => Orders.At(Offsets, 0, 0, end: second < 3 ? -1 : 90));
        if (hasGroup)
            Orders.WithGroup("billing", "Empty", 0, "orders", 100);
        await WatchAsync(seconds: 1, _ => { });

        Assert.Equal(3, Problems.Count);
        Assert.Equal([null, null, null, lag], Curve(ChartSeries.Cluster, TotalLag));
    }

    [Fact]
    public async Task A_group_that_cannot_be_read_does_not_hide_the_total_lag_for_long()
    {
        Orders.At("orders", 0, 0, 500).WithGroup("billing", "Empty", 0, "orders", 100)
            .WithGroup("secret", "Empty", 0, "orders", 0).Denied.Add("secret");

        await WatchAsync(seconds: 32, _ => { });

        Assert.Equal(400, Sampler.Current.Snapshot!.Totals.TotalLag);
    }

    [Fact]
    public async Task Rates_are_gaps_until_they_have_been_measured()
    {
        await WatchAsync(seconds: 4, second => Flow(members: 1, committed: second * Rate - 1));

        Assert.Equal([null, Rate, Rate, Rate], Curve(ChartSeries.Cluster, MessagesIn));
        Assert.Equal([null, Rate, Rate, Rate], Curve(ChartSeries.Topic("orders"), MessagesIn));
        Assert.Equal([null, null, Rate, Rate], Curve(ChartSeries.Cluster, Consumed));
        Assert.Equal([null, null, Rate, Rate], Curve(ChartSeries.Group("billing"), Consumed));
    }

    private double?[] Curve(string series, int curve) =>
        [.. _samples.Select(sample => ChartHistory.Latest(sample, series).Values[curve][0])];
}
