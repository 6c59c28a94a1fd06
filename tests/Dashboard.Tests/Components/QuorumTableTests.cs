using Bunit;
using Platform.Dashboard.Features.Brokers;

namespace Platform.Dashboard.Tests.Components;

public sealed class QuorumTableTests : ComponentTest
{
    [Fact]
    public void The_last_fetch_is_measured_in_seconds_on_the_clock_of_the_leader()
    {
        const long now = 1_000_000;
        QuorumReplica[] voters = [new(1, 90, now, now), new(2, 90, now - 400, now), new(3, 50, now - 20_000, 0), new(4, -1, -1, -1)];

        var table = Render<QuorumTable>(parameters => parameters.Add(one => one.Quorum, new QuorumDescription(1, 7, 90, voters, [])));

        Assert.Equal(["–", "0 s ago", "20 s ago", "none since the last election"], table.FindAll("td:last-child").Select(cell => cell.TextContent));
        Assert.Equal(["20 s ago", "none since the last election"], table.FindAll(".error-text").Select(cell => cell.TextContent));
    }
}
