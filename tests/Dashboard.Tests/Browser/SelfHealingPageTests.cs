using Platform.Client.Balancing;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

[Trait("Suite", "Slow")]
public sealed class SelfHealingPageTests(Chromium chromium) : PlatformPage(chromium)
{
    protected override int Brokers => 3;

    protected override Dictionary<string, string> Settings => new()
    {
        ["platform.balancer.heal.after.ms"] = "1000",
        // The brokers use this machine's disk, which may be quite full.
        ["platform.balancer.disk.max.percent"] = "100",
    };

    [Fact]
    public async Task The_doctor_and_the_page_show_the_plan_for_a_lost_broker_and_the_button_runs_it()
    {
        await Admin.CreateTopicsAsync([TopicOn("orders", 1, 3), TopicOn("logs", 3)]).ThrowIfAnyFailed();
        await Nodes.StopAsync(3);

        await Page.OpenAsync("/c/local/moves");
        var panel = Page.Locator("[data-balancer]");
        await Expect(panel).ToContainTextAsync("would reassign 1 partition (0 B) to re-create lost replicas", Patient);
        await Expect(panel).ToContainTextAsync(
            "cannot heal logs-0 although broker 3 is down: the partition has no leader");
        await using var doctor = new ClusterDoctor(new DashboardOptions { BootstrapServers = BootstrapServers });
        var examination = await doctor.ExamineAsync(TimeSpan.Zero, group: null, default);
        Assert.EndsWith("--set platform.balancer.mode=heal'.", examination.Balancer[^1]);

        var operators = new AdminRebalanceCluster(Admin, TimeProvider.System);
        await operators.ThrottleAsync([], 1000, default);
        await Eventually.TrueAsync(async () => (await operators.ThrottlesAsync(default)).Count > 0);
        // The throttle's row moves the button, which would lose a click.
        await Expect(Button("Remove throttle")).ToBeVisibleAsync();
        await Button("Run this plan").ClickAsync();
        await Expect(Page.GetByText("has a replication throttle rate")).ToBeVisibleAsync();
        await operators.UnthrottleAsync(default);
        await Eventually.TrueAsync(async () => (await operators.ThrottlesAsync(default)).Count == 0);
        await Expect(Button("Remove throttle")).ToBeHiddenAsync();

        await Button("Run this plan").ClickAsync();

        await Expect(Page.Locator("[data-run]")).ToContainTextAsync("1 of 1 partition reassigned. Done.", Patient);
        Assert.Equal([1, 2], (await Admin.DescribeTopicAsync("orders")).Partitions[0].Replicas);
    }

    private static NewTopic TopicOn(string name, params int[] brokers) =>
        new(name) { ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [0] = brokers } };
}
