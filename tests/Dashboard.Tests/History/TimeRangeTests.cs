using Platform.Client.Observability;
using Platform.Dashboard.History;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.History;

public sealed class TimeRangeTests
{
    private const long Now = 100_000_000;

    [Theory]
    [InlineData("15m", null, null, Now - 900_000, Now)]
    [InlineData("24h", null, null, Now - 86_400_000, Now)]
    [InlineData("24h", "1000", "61000", 1_000, 61_000)]
    [InlineData(null, "1000", null, 1_000, Now)]
    [InlineData(null, "1000", "1000", 1_000, 11_000)]
    [InlineData(null, "1970-01-01T00:01Z", "1970-01-01T01:02:03 01:00", 60_000, 123_000)]
    public void A_url_has_a_preset_or_two_times(string? preset, string? from, string? to, long fromMs, long toMs)
    {
        var range = TimeRange.Parse(preset, from, to)!;

        Assert.Equal((fromMs, toMs), range.At(Now));
        Assert.Equal(range, TimeRange.FromKey(range.Key));
    }

    [Theory]
    [InlineData("1y", null, null)]
    [InlineData(null, "yesterday", "1000")]
    [InlineData(null, "-5", "1000")]
    [InlineData(null, "2000", "1000")]
    [InlineData(null, "0", "9223372036854775807")]
    [InlineData(null, null, "1000")]
    [InlineData(null, "1970-01-01T00:01", null)]
    public void An_invalid_range_is_ignored(string? preset, string? from, string? to) =>
        Assert.Null(TimeRange.Parse(preset, from, to));

    [Fact]
    public void A_link_keeps_its_own_query() =>
        Assert.Equal("group?id=..&from=1&to=20000", TimeRange.Parse(null, "1", "20000")!.AddTo("group?id=.."));

    [Fact]
    public void An_unstable_group_gets_a_few_markers_and_does_not_displace_a_broker_event()
    {
        var rebalances = Enumerable.Range(0, 290).Select(second =>
            new ClusterEventView(Now - second * 1_000, "GroupRebalanced", "billing", "Rebalanced.", [1], $"{second}"));
        ClusterEventView[] ofBrokers =
        [
            new(Now - 295_000, "BrokerFenced", "broker 2", "Broker 2 was fenced.", [1], "2"),
            new(Now - 400_000, "BrokerFenced", "broker 3", "Broker 3 was fenced.", [1], "3"),
        ];

        var markers = ChartMarker.Of([.. rebalances, .. ofBrokers], TimeRange.Default, Now);

        Assert.InRange(markers.Count(marker => marker.IsOfGroup), 4, 5);
        Assert.Equal("Broker 2 was fenced.", Assert.Single(markers, marker => !marker.IsOfGroup).Text);
    }
}
