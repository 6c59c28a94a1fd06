using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>What is set decides what counts as wrong.</summary>
public sealed class AlertLimitsTests
{
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1).WithTopic("orders");

    [Theory]
    [InlineData(85, 95, HealthLevel.Degraded)]
    [InlineData(91, 95, null)]
    [InlineData(50, 90, HealthLevel.AtRisk)]
    public void A_disk_is_full_where_the_limits_say_so(int percent, int fullPercent, HealthLevel? expected)
    {
        _cluster.Disk = new DiskRoom(TotalBytes: 1_000, FreeBytes: 99);

        var finding = FullDiskRule.Evaluate(_cluster.Snapshot() with { Limits = new AlertLimits { DiskPercent = percent, FullDiskPercent = fullPercent } });

        Assert.Equal(expected, finding?.Level);
    }

    [Theory]
    [InlineData(600, false)]
    [InlineData(20, true)]
    public void A_group_is_late_where_the_limits_say_so(int lagSeconds, bool isLate)
    {
        var snapshot = _cluster.At("orders", 0, 0, 100).WithGroup("billing", "Stable", 1, "orders", 90).Snapshot();
        var group = snapshot.Group("billing")!;
        group = group with { Partitions = [group.Partitions[0] with { BehindMs = 60_000 }] };

        var limits = new AlertLimits { Lag = TimeSpan.FromSeconds(lagSeconds) };

        Assert.Equal(isLate, HealthRules.Evaluate(snapshot with { Limits = limits, Groups = [group] }, []).Any());
    }

    [Fact]
    public void People_are_told_after_as_long_as_is_set()
    {
        var wrong = new ActiveFinding(new Finding("full-disk", HealthLevel.Degraded, "", "", ""), 0);
        var book = AlertBook.Empty with { Limits = new AlertLimits { Hold = TimeSpan.Zero, Calm = TimeSpan.FromSeconds(5) } };

        book = book.Next([wrong], 0);
        var begun = book.Undelivered();
        book = book.Delivered(begun).Next([], 4_000);
        var nothing = book.Undelivered();
        var over = book.Next([], 5_000).Undelivered();

        Assert.Equal((1, 0, 1), (begun.Count, nothing.Count, over.Count));
    }
}
