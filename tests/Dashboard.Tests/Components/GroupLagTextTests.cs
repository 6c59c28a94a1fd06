using Bunit;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Components;

public sealed class GroupLagTextTests : ComponentTest
{
    [Fact]
    public void A_group_whose_offset_is_out_of_range_is_not_shown_as_caught_up()
    {
        var partition = new GroupPartition(new TopicPartition("orders", 0), Committed: 500, EndOffset: 10, Lag: null, Owner: null) { IsOutOfRange = true };
        var group = new GroupState("billing", "Empty", "classic", "", 1, [], [partition], 0, [], null, SampledAtMs: 1);

        Assert.Equal("out of range", Render<LagText>(text => text.Add(one => one.Group, group)).Find("span").TextContent);
        Assert.Contains("offset out of range", Render<LagTrendText>(text => text.Add(one => one.Group, group)).Markup, StringComparison.Ordinal);
    }
}
