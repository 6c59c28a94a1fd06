using System.Net;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Tests.Live;

namespace Platform.Dashboard.Tests.Auditing;

/// <summary>The entries that brokers record, as a dashboard collects and stores them.</summary>
public sealed class AuditCollectorTests : KeepingConsoles
{
    // The broker keeps its port across a restart.
    protected override Dictionary<string, string> BrokerSettings =>
        new() { ["listeners"] = $"PLAINTEXT://127.0.0.1:{Ports.Free()},CONTROLLER://127.0.0.1:0" };

    [Fact]
    public async Task A_change_by_another_client_appears_with_its_principal_and_details()
    {
        await using var dashboard = await StartDashboardAsync();
        await CreateTopicAsync("orders");

        var entry = await dashboard.CollectAsync("orders");

        Assert.Equal(
            ("User:ANONYMOUS", "create the topic", "partitions=3, replicas=1", "platform from 127.0.0.1", null),
            (entry.Who, entry.Action, entry.Details, entry.Client, entry.Failure));
        Assert.Empty(dashboard.Collector.Missing);
    }

    [Fact]
    public async Task An_action_in_the_dashboard_appears_once_with_the_user_and_the_details_of_the_broker()
    {
        await using var dashboard = await StartDashboardAsync();
        await dashboard.Client.Admin.CreateTopicsAsync([new NewTopic("orders", 3, 1)]).ThrowIfAnyFailed();
        dashboard.Trail.Add(new Actor("alice", IPAddress.Parse("192.0.2.7")), "create the topic", "orders", null);
        await CreateTopicAsync("later");

        await dashboard.CollectAsync("later");

        var entry = Assert.Single(dashboard.Trail.Entries, entry => entry.Name == "orders");
        Assert.Equal(("alice", "partitions=3, replicas=1", "dashboard from 192.0.2.7, as User:ANONYMOUS"),
            (entry.Who, entry.Details, entry.Client));
    }

    [Fact]
    public async Task The_client_id_of_the_dashboard_does_not_hide_a_change()
    {
        await using var dashboard = await StartDashboardAsync();
        await using var other = new AdminClient(dashboard.Client.Admin.Cluster.Options);
        await other.CreateTopicsAsync([new NewTopic("orders", 3, 1)]).ThrowIfAnyFailed();

        Assert.Equal("User:ANONYMOUS", (await dashboard.CollectAsync("orders")).Who);
    }

    [Fact]
    public async Task A_dashboard_catches_up_on_changes_from_while_none_ran_without_duplicates()
    {
        await CreateTopicAsync("before");
        await using (var first = await StartDashboardAsync())
            await first.CollectAsync("before");
        await CreateTopicAsync("between");

        await using var second = await StartDashboardAsync();
        await second.CollectAsync("between");

        Assert.Single(second.Trail.Entries, entry => entry.Name == "before");
        Assert.DoesNotContain(second.Trail.Entries, entry => entry.Action == "gap in the audit log");
    }

    [Fact]
    public async Task A_restart_of_a_broker_while_no_dashboard_runs_keeps_the_stored_entries_and_shows_a_gap()
    {
        await CreateTopicAsync("collected");
        await using (var first = await StartDashboardAsync())
        {
            await first.CollectAsync("collected");
            await Eventually.TrueAsync(() => first.Topic.QueuedRecords == 0);
        }
        await CreateTopicAsync("lost");
        await StopBrokerAsync();
        await StartBrokerAsync();

        await using var second = await StartDashboardAsync();
        var gap = await second.CollectAsync("node 1");

        Assert.Equal("gap in the audit log", gap.Action);
        Assert.Contains(second.Trail.Entries, entry => entry.Name == "collected");
    }

    [Fact]
    public async Task A_broker_that_does_not_respond_is_reported()
    {
        await using var dashboard = await StartDashboardAsync();
        await StopBrokerAsync();

        await dashboard.Collector.CollectAsync(CancellationToken.None);

        Assert.NotEmpty(dashboard.Collector.Missing);
    }

    [Fact]
    public void A_flood_displaces_neither_other_principals_nor_the_actions_in_the_dashboard()
    {
        var trail = new AuditTrail(new(), new AuditLog(new()));
        var log = new DescribeAuditLogResponse { LogId = Uuid.Random() };
        var nowMs = TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds();
        trail.Add(Actor.Unknown, "mute", "lag", null);
        trail.Add(log, new() { TimeMs = nowMs, Principal = "User:alice" });

        for (var i = 1; i <= 12_000; i++)
            trail.Add(log, new() { Sequence = i, TimeMs = nowMs + i, Principal = "User:mallory" });
        trail.TrimNodeEntries();

        Assert.InRange(trail.Entries.Count(), 1, 10_000);
        Assert.Equal(
            ["User:alice", "User:mallory", "anonymous"], trail.Entries.Select(entry => entry.Who).Distinct().Order());
    }

    private async Task CreateTopicAsync(string name) =>
        await Admin.CreateTopicsAsync([new NewTopic(name, 3, 1)]).ThrowIfAnyFailed();

    private async Task<RunningDashboard> StartDashboardAsync()
    {
        await using var shared = new AdminClient(
            Options.Client with { ClientId = "platform-dashboard", DefaultApiTimeoutMs = 5_000 });
        var client = new ControllerClient(shared);
        RunningDashboard dashboard = null!;
        await OpenTopicAsync(topic =>
        {
            var trail = new AuditTrail(Options, new AuditLog(Options, topic), topic);
            dashboard = new(client, topic, trail, new AuditCollector(client, trail, Options, topic));
        });
        await Eventually.TrueAsync(() => dashboard.Topic.IsLoaded);
        return dashboard;
    }

    private sealed record RunningDashboard(
        ControllerClient Client, ConsoleTopic Topic, AuditTrail Trail, AuditCollector Collector) : IAsyncDisposable
    {
        /// <summary>Collects until there is an entry about the resource.</summary>
        public async Task<AuditEntry> CollectAsync(string resource)
        {
            await Eventually.TrueAsync(async () =>
            {
                await Collector.CollectAsync(CancellationToken.None);
                return Trail.Entries.Any(entry => entry.Name == resource);
            });
            return Trail.Entries.Single(entry => entry.Name == resource);
        }

        public async ValueTask DisposeAsync()
        {
            await Topic.StopAsync(CancellationToken.None);
            await Client.DisposeAsync();
        }
    }
}
