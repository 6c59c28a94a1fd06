using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>Dashboards that read each other's lease records in one order, second by second.</summary>
public sealed class NotifierLeaseTests
{
    private readonly SortedDictionary<string, NotifierLease> _dashboards = [];
    private LeaseRecord? _last;
    private long _nowMs;
    private int _writes;

    private IEnumerable<string> Notifiers =>
        _dashboards.Values.Where(lease => lease.MayNotify(_nowMs)).Select(lease => lease.Self);

    [Fact]
    public void Of_two_dashboards_that_start_together_never_more_than_one_notifies()
    {
        Start("a");
        Start("b");

        for (var second = 0; second < 300; second++)
        {
            Run(seconds: 1);
            Assert.InRange(Notifiers.Count(), second < 5 ? 0 : 1, 1);
        }
    }

    [Fact]
    public void The_standby_takes_over_from_a_dead_holder()
    {
        Start("a");
        Start("b");
        Run(seconds: 10);

        _dashboards.Remove(Assert.Single(Notifiers));
        Run(seconds: 25);

        Assert.Single(Notifiers);
    }

    [Fact]
    public void A_healthy_cluster_gets_no_lease_records_after_the_start()
    {
        Start("a");

        Run(seconds: 600, hasAlerts: false);

        Assert.Equal(1, _writes);
        Assert.Equal(["a"], Notifiers);
    }

    [Fact]
    public void A_dashboard_without_a_webhook_leaves_the_lease_to_one_that_has_one()
    {
        Start("a");
        Run(seconds: 10);
        Start("b", hasWebhook: false);

        Run(seconds: 60);

        Assert.Equal(["a"], Notifiers);
    }

    [Fact]
    public void During_an_outage_of_the_topic_the_holder_notifies_and_the_standby_joins_after_two_minutes()
    {
        Start("a");
        Start("b");
        Run(seconds: 10, hasAlerts: false);

        Run(seconds: 110, isTopicAvailable: false);
        Assert.Single(Notifiers);

        Run(seconds: 20, isTopicAvailable: false);
        Assert.Equal(["a", "b"], Notifiers);
    }

    [Fact]
    public void A_dashboard_that_cannot_use_the_topic_still_notifies()
    {
        Start("a");

        Run(seconds: 21, isTopicAvailable: false);

        Assert.Equal(["a"], Notifiers);
    }

    private void Start(string name, bool hasWebhook = true)
    {
        var lease = new NotifierLease(name, hasWebhook);
        _dashboards[name] = _last is null ? lease : lease.Read(_last, _nowMs);
    }

    private void Run(int seconds, bool hasAlerts = true, bool isTopicAvailable = true)
    {
        for (var second = 0; second < seconds; second++)
        {
            _nowMs += 1_000;
            var written = new List<LeaseRecord>();
            foreach (var (name, lease) in _dashboards.ToList())
            {
                (_dashboards[name], var mustWrite) = lease.Next(hasAlerts, isTopicAvailable, _nowMs);
                if (mustWrite)
                    written.Add(new LeaseRecord(name, lease.HasWebhook, _nowMs, Limits: null));
            }
            written.ForEach(Append);
        }
    }

    private void Append(LeaseRecord record)
    {
        _last = record;
        _writes++;
        foreach (var (name, lease) in _dashboards.ToList())
            _dashboards[name] = lease.Read(record, _nowMs);
    }
}
