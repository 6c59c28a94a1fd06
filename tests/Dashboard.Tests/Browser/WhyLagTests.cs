using Microsoft.Playwright;
using Platform.Operations.Diagnosis;
using static Microsoft.Playwright.Assertions;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>"Why does this group lag?", on real brokers and for reasons that are really there. The right one comes first.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
public sealed class WhyLagTests(Chromium chromium, LaggingGroups groups) : IClassFixture<LaggingGroups>, IAsyncLifetime
{
    private IPage _page = null!;

    /// <summary>Groups, which rule explains each, and a part of what it says.</summary>
    public static TheoryData<string, string, string> Reasons => new()
    {
        { "nobody", "no-members", "The group has no active consumers." },
        { "waiting", "open-transaction", "Transaction payments-7 has been open for" },
        { "late", "late-poll", "late-reader exceeded max.poll.interval.ms between two polls" },
        { "restless", "rebalancing", "The group has been rebalancing for" },
        { "left-out", "unowned", "No consumer of the group is assigned left-out-1." },
        { "throttled", "throttled", "A quota throttles each request of throttled-reader" },
        { "stalled", "stalled", "1 consumer is connected but has committed no offsets for" },
        { "stuck", "stuck-partition", "stuck-0 has been stalled at offset 0" },
        { "hot-key", "hot-partition", "hot-key-0 receives" },
        { "one-slow", "slow-member", "one-slow-reader on 127.0.0.1 consumes" },
        { "too-few", "too-slow", "Start more consumers. The group has 1 consumer for 2 partitions." },
        { "at-the-limit", "at-the-ceiling", "More consumers do not help" },
        { "catching-up", "catching-up", "more than is produced" },
        { "expired", "expiring", "expired before the group consumed them" },
        { "well", "between-commits", "This lag is normal" },
    };

    public async Task InitializeAsync() => _page = await chromium.NewPageAsync(groups.Address);

    public async Task DisposeAsync() => await _page.Context.DisposeAsync();

    [Theory]
    [MemberData(nameof(Reasons))]
    public async Task The_right_reason_comes_first(string group, string rule, string said)
    {
        await _page.OpenAsync($"/c/local/groups/{group}");

        await _page.GetByRole(AriaRole.Button, new() { Name = "Why?", Exact = true }).ClickAsync();

        await Expect(_page.Locator($"[data-why={rule}]")).ToContainTextAsync(said, new() { Timeout = 30_000 });
        Assert.EndsWith($"?why=lag.{group}", _page.Url, StringComparison.Ordinal);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task The_doctor_says_the_same_in_a_terminal()
    {
        string[] seen = ["nobody", "waiting", "left-out", "throttled", "hot-key", "one-slow", "too-few", "expired", "late", "stalled", "stuck"];

        var found = await Task.WhenAll(seen.Select(ExamineAsync));

        Assert.Equal(seen.Select(group => Reasons.Select(static row => (string[])[.. row.Cast<string>()]).Single(row => row[0] == group)[1]),
            found.Select(static one => Assert.Single(one.Complaints).Explanation.Causes[0].RuleId));
        Assert.Matches("^nobody lags behind by 10 records\\.$", found[0].Summary);
        Assert.Contains((await ExamineAsync(null)).Complaints, static complaint => complaint.Finding.Subject == "nobody");
        var missing = await Assert.ThrowsAsync<KafkaException>(() => ExamineAsync("biling"));
        Assert.Contains("biling", missing.Message);
    }

    [Fact]
    public async Task The_doctor_names_a_consumer_that_came_and_went_before_it_looked()
    {
        await groups.FlapAsync("flapping");

        var cause = Assert.Single((await ExamineAsync("flapping")).Complaints).Explanation.Causes[0];

        Assert.Equal("flapping-member", cause.RuleId);
        Assert.StartsWith("flapping-reader dropped out and came back 3 times", cause.Answer, StringComparison.Ordinal);
        var wholeCluster = await ExamineAsync(group: null);
        Assert.Contains(wholeCluster.Complaints, static complaint => complaint.Finding.Summary == "Group flapping is unstable."
            && complaint.Explanation.Causes[0].RuleId == "flapping-member");
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task The_doctor_names_a_quota_although_its_watch_is_too_short_for_a_trend()
    {
        await using var doctor = new ClusterDoctor(new DashboardOptions
        {
            BootstrapServers = groups.BootstrapServers,
            TimeProvider = new HastyClock { Ahead = TimeSpan.FromHours(2) },
            Alerts = new() { Standstill = TimeSpan.FromHours(1), Lag = TimeSpan.FromDays(1) },
        });

        await Eventually.TrueAsync(async () =>
        {
            var watched = await doctor.ExamineAsync(TimeSpan.Zero, group: null, default);
            var examination = await doctor.WithUndecidedGroupsAsync(watched, default);
            return examination.Complaints.Any(static one => one.Finding.Level == HealthLevel.Unknown
                && one.Finding.Summary.Contains("A quota throttles each request of throttled-reader"));
        });
    }

    private async Task<Examination> ExamineAsync(string? group)
    {
        var clock = new HastyClock();
        await using var doctor = new ClusterDoctor(new DashboardOptions { BootstrapServers = groups.BootstrapServers, TimeProvider = clock });
        return await (group is null or "biling" or "flapping" ? doctor.ExamineAsync(TimeSpan.FromSeconds(1), group, default)
            : doctor.ExamineAsync(group, onLongerLook: () => clock.Ahead = TimeSpan.FromMinutes(1), default));
    }
}
