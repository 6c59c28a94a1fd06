using System.Collections.Concurrent;
using System.Text.Json.Nodes;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Dashboard.Hosting;
using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Live;

/// <summary>Dashboards that store their alerts on a real broker, and sample a fake cluster.</summary>
public sealed class StoredAlertTests : KeepingConsoles, IAsyncLifetime
{
    private const string DiskFires = "firing shop/full-disk/";
    private const string DiskResolves = "resolved shop/full-disk/";

    private readonly List<WebApplication> _running = [];
    private readonly ConcurrentDictionary<string, Alert?> _stored = [];
    private readonly FakeCluster _sampled = new FakeCluster().WithBrokers(1).WithTopic("orders");
    private AlertReceiver _webhook = null!;
    private ConsoleTopic _topic = null!;

    async Task IAsyncLifetime.InitializeAsync()
    {
        await InitializeAsync();
        _webhook = await AlertReceiver.StartAsync();
        _topic = await OpenTopicAsync(topic => topic.Read<Stored>("alert", (id, one) => _stored[id] = one?.Alert));
    }

    async Task IAsyncLifetime.DisposeAsync()
    {
        foreach (var dashboard in _running.ToList())
            await StopAsync(dashboard);
        await _webhook.DisposeAsync();
        await DisposeAsync();
    }

    [Fact]
    public async Task The_alert_of_a_group_whose_consumers_died_lasts_across_restarts_until_the_lag_is_gone()
    {
        _sampled.At("orders", 0, 0, 5_000).WithGroup("billing", "Stable", 1, "orders", 10);
        var first = await StartAsync(_sampled);
        await UntilStoredAsync(alert => alert.IsStartDelivered);
        var fired = Assert.Single(BookOf(first).Firing);
        await StopAsync(first);

        var dead = new FakeCluster().WithBrokers(1).WithTopic("orders").At("orders", 0, 0, 5_000);
        var second = await StartAsync(dead.WithGroup("billing", "Empty", 0, "orders", 10));
        await Eventually.TrueAsync(() => BookOf(second).Firing.Any(alert =>
            alert.SinceMs == fired.SinceMs && alert.Finding.Summary.Contains("no active consumers")));
        dead.WithGroup("billing", "Empty", 0, "orders", 5_000);
        await UntilStoredAsync(alert => alert.IsEndDelivered);
        await StopAsync(second);

        var third = await StartAsync(dead);
        await Eventually.TrueAsync(() => !BookOf(third).Ended.IsEmpty);
        Assert.Equal(fired.FiredAs, Assert.Single(BookOf(third).Ended).FiredAs);
        Assert.Equal(["firing shop/group-lag/billing", "resolved shop/group-lag/billing"], _webhook.Received);
    }

    [Fact]
    public async Task Two_replicas_notify_once()
    {
        await Task.WhenAll(StartAsync(_sampled), StartAsync(_sampled));

        _sampled.Disk = new DiskRoom(100, 10);
        await UntilStoredAsync(alert => alert.IsStartDelivered);
        _sampled.Disk = null;
        await UntilStoredAsync(alert => alert.IsEndDelivered);

        Assert.Equal([DiskFires, DiskResolves], _webhook.Received);
    }

    [Fact, Trait("Suite", "Slow")]
    public async Task A_standby_delivers_the_notifications_that_a_stopped_replica_could_not()
    {
        _webhook.IsDown = true;
        _sampled.Disk = new DiskRoom(100, 10);
        await Task.WhenAll(StartAsync(_sampled), StartAsync(_sampled));
        await Eventually.TrueAsync(() => _running.Exists(HasTriedToNotify));
        _sampled.Disk = null;
        await UntilStoredAsync(alert => alert.EndedMs is not null);

        await StopAsync(_running.Single(HasTriedToNotify));
        _webhook.IsDown = false;

        await UntilStoredAsync(alert => alert.IsEndDelivered);
        Assert.Equal([DiskFires, DiskResolves], _webhook.Received);
    }

    [Fact]
    public async Task A_dashboard_that_stops_during_a_notification_still_stores_its_delivery()
    {
        var response = new TaskCompletionSource();
        _webhook.Responding = response.Task;
        _sampled.Disk = new DiskRoom(100, 10);
        var dashboard = await StartAsync(_sampled);
        await Eventually.TrueAsync(() => _webhook.Received.Contains(DiskFires));

        var stopping = dashboard.Services.GetRequiredService<AlertMonitor>().StopAsync(default);
        response.SetResult();
        await stopping;
        await StopAsync(dashboard);

        await UntilStoredAsync(alert => alert.IsStartDelivered);
    }

    [Fact]
    public async Task Replicas_that_have_lost_the_topic_send_the_same_id()
    {
        var clock = new SkippingClock();
        var standby = await StartAsync(_sampled, options => options with { TimeProvider = clock });
        await Eventually.TrueAsync(() => StoreOf(standby).Epoch is not null);
        var holder = await StartAsync(_sampled);
        await Eventually.TrueAsync(() => StoreOf(holder).MayNotify && StoreOf(holder).Epoch == StoreOf(standby).Epoch);
        await StopBrokerAsync();

        _sampled.Disk = new DiskRoom(100, 10);
        await Eventually.TrueAsync(() => !_webhook.Received.IsEmpty && BookOf(standby).Firing.Any());
        clock.Skipped = TimeSpan.FromMilliseconds(NotifierLease.LastResortMs);

        await Eventually.TrueAsync(() => _webhook.Received.Count == 2);
        Assert.Equal([DiskFires, DiskFires], _webhook.Received);
        Assert.Single(_webhook.Ids.Distinct());
    }

    [Fact]
    public async Task A_firing_alert_is_stored_in_a_replaced_topic_without_a_new_notification()
    {
        _sampled.Disk = new DiskRoom(100, 10);
        var dashboard = await StartAsync(_sampled);
        await UntilStoredAsync(alert => alert.IsStartDelivered);
        var fired = Assert.Single(BookOf(dashboard).Firing);

        await Admin.DeleteTopicsAsync([Options.ConsoleTopic!]).ThrowIfAnyFailed();
        _stored.Clear();
        var past = new Alert(fired.Finding, SinceMs: 1, SeenMs: 2) { EndedMs = 2 };
        (await OpenTopicAsync()).Keep("alert", past.Id, new Stored(past));

        await Eventually.TrueAsync(() => !BookOf(dashboard).Ended.IsEmpty);
        await UntilStoredAsync(alert => alert.Id == fired.Id && alert.IsStartDelivered);
        Assert.Equal([DiskFires], _webhook.Received);
    }

    [Fact]
    public async Task Corrupt_and_oversized_records_cost_only_themselves()
    {
        _topic.Keep("alert", "1/full-disk/", JsonNode.Parse("""{"writer":"other","alert":{"sinceMs":1}}"""));
        _topic.Keep("alert", "huge", new string('x', 2 << 20));
        _topic.Keep("notifier", "lease", "not a lease");
        _topic.Keep("alert", "last", new Stored(null));
        await Eventually.TrueAsync(() => _stored.ContainsKey("last"));
        _sampled.Disk = new DiskRoom(100, 10);

        await StartAsync(_sampled);

        await Eventually.TrueAsync(() => _webhook.Received.Contains(DiskFires));
    }

    [Fact]
    public async Task The_doctor_reads_the_thresholds_and_alerts_of_the_dashboard()
    {
        var dashboard = await StartAsync(_sampled, options => options with
        {
            Connect = () => new Dictionary<string, string> { ["connect.url"] = $"{_webhook.Url}" },
        });
        dashboard.Services.GetRequiredService<LagThresholds>().Set("nightly", seconds: 86_400);
        await UntilStoredAsync(alert => alert.IsStartDelivered);
        await using var doctor = new ClusterDoctor(Options);

        var examination = await doctor.ExamineAsync(TimeSpan.Zero, group: null, default);

        Assert.Equal(HealthLevel.Unknown, examination.Status);
        Assert.Equal("service-unavailable/connectors", Assert.Single(examination.Complaints).Finding.Key);
        var replica = await StartAsync(_sampled);
        var monitor = replica.Services.GetRequiredService<ClusterMonitor>();
        await Eventually.TrueAsync(() => monitor.Current.Snapshot?.Limits.LagOf("nightly") == TimeSpan.FromDays(1));
    }

    private static AlertBook BookOf(WebApplication app) => app.Services.GetRequiredService<AlertMonitor>().Book;

    private static AlertStore StoreOf(WebApplication app) => app.Services.GetRequiredService<AlertStore>();

    private static bool HasTriedToNotify(WebApplication app) =>
        app.Services.GetRequiredService<AlertWebhook>().Failure is not null;

    private Task UntilStoredAsync(Func<Alert, bool> condition) =>
        Eventually.TrueAsync(() => _stored.Values.OfType<Alert>().Any(condition));

    private async Task<WebApplication> StartAsync(
        FakeCluster source, Func<DashboardOptions, DashboardOptions>? change = null)
    {
        var second = TimeSpan.FromSeconds(1);
        var options = Options with
        {
            DashboardPort = 0,
            AlertWebhook = _webhook.Url,
            Alerts = new AlertLimits { Hold = second, Calm = second, Standstill = second },
        };
        var dashboard = DashboardHost.Build(change?.Invoke(options) ?? options, source);
        _running.Add(dashboard);
        await dashboard.StartAsync();
        return dashboard;
    }

    private async Task StopAsync(WebApplication dashboard)
    {
        _running.Remove(dashboard);
        await dashboard.StopAsync();
        await dashboard.DisposeAsync();
    }

    private sealed record Stored(Alert? Alert);

    /// <summary>Its wall clock is a minute ahead, and its steady clock can skip time.</summary>
    private sealed class SkippingClock : TimeProvider
    {
        public TimeSpan Skipped { get; set; }

        public override DateTimeOffset GetUtcNow() => base.GetUtcNow().AddMinutes(1);

        public override long GetTimestamp() => base.GetTimestamp() + (long)Skipped.TotalSeconds * TimestampFrequency;
    }
}
