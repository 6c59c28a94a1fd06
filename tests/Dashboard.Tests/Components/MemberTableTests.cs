using Bunit;
using Platform.Dashboard.Features.Groups;

namespace Platform.Dashboard.Tests.Components;

/// <summary>The members of a group, with what their coordinator tells of them.</summary>
public sealed class MemberTableTests : ComponentTest
{
    private static readonly GroupState Billing = new("billing", "Stable", "consumer", "uniform", 1,
        [new("m-1", null, "till-1", "/10.0.0.7", []), new("m-2", null, "till-2", "/10.0.0.8", [])], [], 0, [], null, 0);

    [Fact]
    public void Each_member_is_shown_with_its_speed_its_last_commit_and_its_last_heartbeat()
    {
        var table = Table(new Dictionary<string, MemberActivity>
        {
            ["m-1"] = new(TimeSpan.FromSeconds(2), TimeSpan.FromSeconds(95), 120),
            ["m-2"] = new(TimeSpan.Zero, null, null),
        });

        Assert.Equal(["Consume rate", "Last commit", "Last heartbeat"], Cells(table, "th").TakeLast(3));
        Assert.Equal(["120/s", "1 min 35 s ago", "2 s ago", "–", "–", "0 s ago"],
            table.FindAll("tbody tr").SelectMany(static row => row.Children.TakeLast(3)).Select(static cell => cell.TextContent));
    }

    [Fact]
    public void Nothing_is_said_where_no_coordinator_tells_it()
    {
        Assert.Equal("Lag", Cells(Table(null), "th")[^1]);
        Assert.Equal("Lag", Cells(Table(new Dictionary<string, MemberActivity>()), "th")[^1]);
    }

    private IRenderedComponent<MemberTable> Table(IReadOnlyDictionary<string, MemberActivity>? activity) =>
        Render<MemberTable>(parameters => parameters.Add(table => table.Group, Billing).Add(table => table.Activity, activity));

    private static List<string> Cells(IRenderedComponent<MemberTable> table, string tag) => [.. table.FindAll(tag).Select(static cell => cell.TextContent)];
}
