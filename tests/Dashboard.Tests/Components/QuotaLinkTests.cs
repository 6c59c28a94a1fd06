using Bunit;
using Platform.Dashboard.Reasons;
using Platform.Operations.Explanations;

namespace Platform.Dashboard.Tests.Components;

public sealed class QuotaLinkTests : ComponentTest
{
    [Fact]
    public void The_repair_of_a_throttled_consumer_selects_its_client_id()
    {
        Repair[] repairs = [new(RepairKind.ChangeQuota, "bulk reader/1")];

        var links = Render<RepairLinks>(with => with.Add(one => one.Group, "bulk").Add(one => one.Repairs, repairs));

        Assert.Equal("/c/local/quotas?client=bulk%20reader%2F1", links.Find("a").GetAttribute("href"));
    }
}
