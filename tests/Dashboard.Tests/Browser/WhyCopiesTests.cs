using Microsoft.Playwright;
using Platform.Operations.Explanations;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>"Why is a copy missing?", on real brokers that are in trouble.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
[Trait("Suite", "Slow")]
public sealed class WhyCopiesTests(Chromium chromium, TroubledCopies cluster) : IClassFixture<TroubledCopies>, IAsyncLifetime
{
    private static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    private IPage _page = null!;

    /// <summary>Topics, which rule explains what is wrong with each, and a part of what it says.</summary>
    public static TheoryData<string, string, string> Reasons => new()
    {
        { "stopped", "broker-down", "Broker 3 is down: stopped-0 is under-replicated. Writes with acks=all are rejected for stopped-0." },
        { "alone", "no-leader", "alone-0 has no leader: broker 3, which has all records of alone-0, is down." },
        { "silent", "broker-silent", "Broker 4 does not respond" },
        { "behind", "copy-behind", "Broker 2 is running but not keeping up with the leader of behind-0." },
        { "broken", "disk-failed", "A log directory of broker 5 has failed: broken-0 is under-replicated." },
        { "full", "disk-full", "A disk of broker 6 is full, so replication of full-0 has stopped." },
        { "throttled", "throttled-copy", "Replication of throttled-0 to broker 2 is throttled to 1000 B/s" },
        { "copying", "being-made", "A reassignment is replicating copying-0 to broker 2 without a throttle." },
    };

    public async Task InitializeAsync() => _page = await chromium.NewPageAsync(cluster.Address);

    public async Task DisposeAsync() => await _page.Context.DisposeAsync();

    [Theory]
    [MemberData(nameof(Reasons))]
    public async Task The_right_reason_comes_first(string topic, string rule, string said)
    {
        await _page.OpenAsync($"/c/local/topics/{topic}");

        await Ask($"{topic}-0").ClickAsync();

        await Expect(_page.Locator($"[data-why={rule}]")).ToContainTextAsync(said, Patient);
    }

    [Fact]
    public async Task The_doctor_explains_an_offline_leader_and_too_few_copies_in_sync()
    {
        await using var doctor = new ClusterDoctor(new DashboardOptions { BootstrapServers = cluster.BootstrapServers });

        var found = await doctor.ExamineAsync(TimeSpan.FromSeconds(1), group: null, default);

        Cause FirstFor(string finding) => found.Complaints.Single(complaint => complaint.Finding.RuleId == finding).Explanation.Causes[0];
        Assert.Contains("alone-0 has no leader: broker 3", FirstFor("offline-partitions").Answer, StringComparison.Ordinal);
        Assert.Contains("Broker 2 is running but not keeping up with the leader of behind-0", FirstFor("writes-refused").Answer, StringComparison.Ordinal);
    }

    [Fact]
    public async Task What_happened_to_a_broker_is_told_beside_it()
    {
        await _page.OpenAsync("/c/local/brokers");

        await Ask("Broker 3").ClickAsync();

        await Expect(_page.Locator("[data-why]")).ToContainTextAsync("broker 3 was fenced: it completed its controlled shutdown", Patient);
    }

    [Fact]
    public async Task The_verdict_names_what_is_worst()
    {
        await _page.OpenAsync("/c/local");

        await _page.Locator(".verdict .why-button").ClickAsync();

        await Expect(_page.Locator("[data-why=no-leader]")).ToContainTextAsync("Start broker 3", Patient);
        await _page.Keyboard.PressAsync("Escape");
        await Expect(_page.Locator("[data-why]")).ToHaveCountAsync(0);
    }

    [Fact]
    public async Task The_overview_warns_of_a_disk_that_is_nearly_full()
    {
        await _page.OpenAsync("/c/local");

        await Expect(_page.Locator("#main")).ToContainTextAsync("A disk of broker 6 is 97% full", Patient);
        await Expect(_page.Locator("#main")).ToContainTextAsync("Lower retention.ms or retention.bytes of the largest topics");
    }

    private ILocator Ask(string name) => _page.GetByRole(AriaRole.Button, new() { Name = $"Why? {name}", Exact = true });
}
