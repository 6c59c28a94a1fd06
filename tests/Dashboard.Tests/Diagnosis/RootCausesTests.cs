using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

public sealed class RootCausesTests
{
    private readonly FakeCluster _cluster = new FakeCluster { MinInSync = 2 }.WithBrokers(1, 2);

    [Fact]
    public void A_broker_that_is_down_and_its_effects_are_one_finding()
    {
        _cluster.WithTopic("orders", 4, [1, 2, 3], isr: [1, 2], leader: 1).WithTopic("payments", 1, [1, 3], isr: [1]);

        var finding = Assert.Single(Fold(), active => active.Finding.Level > HealthLevel.Healthy).Finding;

        Assert.Equal("Broker 3 is down. Of 5 partitions: 1 under min ISR (acks=all is rejected), 5 under-replicated.", finding.Summary);
        Assert.Equal(HealthLevel.Impaired, finding.Level);
    }

    [Fact]
    public void A_follower_that_lags_on_a_running_broker_is_not_blamed_on_the_broker_that_is_down()
    {
        _cluster.WithTopic("orders", 1, [1, 2, 3], isr: [1]);

        Assert.Equal(["writes-refused", "under-replicated", "unreachable-broker"], Fold().Select(active => active.Finding.RuleId));
    }

    [Fact]
    public void The_alert_about_an_effect_names_the_broker_that_is_down()
    {
        var snapshot = _cluster.WithTopic("orders", 3).WithTopic("payments", 1, [3], isr: [], leader: -1).Snapshot();

        var finding = HealthRules.Evaluate(snapshot, [])[0].Finding;

        Assert.Equal("offline-partitions", finding.RuleId);
        Assert.EndsWith("produce and fetch requests fail. Broker 3 is down.", finding.Summary);
    }

    [Fact]
    public void A_combined_node_that_is_down_is_one_finding()
    {
        _cluster.WithTopic("orders", 2, [1, 2, 3], isr: [1, 2]);

        var findings = Fold(snapshot => snapshot with { Voters = [.. Enumerable.Range(1, 3).Select(Voter)] });

        var finding = Assert.Single(findings, active => active.Finding.RaisesAlert).Finding;
        Assert.StartsWith("Broker 3 is down. Of 2 partitions: 2 under-replicated. Controller 3 is", finding.Summary);
        Assert.Equal(HealthLevel.AtRisk, finding.Level);
    }

    [Theory]
    [InlineData(true, "A disk of broker 2 is 100% full (0 B free).")]
    [InlineData(false, "The log directory /data of broker 2 is offline.")]
    public void A_full_or_failed_disk_comes_before_its_partitions(bool isFull, string cause)
    {
        _cluster.WithTopic("orders", 1, [1, 2], isr: [1]);
        BrokerState Break(BrokerState broker) => isFull
            ? broker with { Disk = new DiskRoom(TotalBytes: 1_000, FreeBytes: 0) }
            : broker with { OfflineLogDirs = ["/data"] };

        var findings = Fold(snapshot => snapshot with { Brokers = [snapshot.Brokers[0], Break(snapshot.Brokers[1])] });

        var finding = Assert.Single(findings, active => active.Finding.RaisesAlert).Finding;
        Assert.StartsWith($"{cause} Of 1 partition: 1 under min ISR", finding.Summary);
        Assert.Equal(HealthLevel.Impaired, finding.Level);
    }

    [Theory]
    [InlineData(20, false)]
    [InlineData(40, true)]
    public void A_rolling_restart_raises_an_alert_only_if_one_broker_takes_too_long(int secondsEach, bool isFiring)
    {
        int[] all = [1, 2, 3];
        IReadOnlyList<ActiveFinding> findings = [];
        var book = AlertBook.Empty;

        for (var second = 0; second < all.Length * secondsEach; second++)
        {
            int[] up = [.. all.Where(id => id != all[second / secondsEach])];
            var snapshot = new FakeCluster().WithBrokers(up).WithTopic("orders", 1, all, up, up[0]).Snapshot();
            findings = HealthRules.Evaluate(snapshot with { TakenAtMs = second * 1_000 }, findings);
            book = book.Next(findings, second * 1_000);
        }

        Assert.Equal(isFiring, book.Firing.Any());
    }

    private static VoterState Voter(int id) => new(id, HasFetched: true, IdleMs: id == 3 ? VoterState.DownAfterMs : 0);

    private IReadOnlyList<ActiveFinding> Fold(Func<ClusterSnapshot, ClusterSnapshot>? change = null)
    {
        var snapshot = change?.Invoke(_cluster.Snapshot()) ?? _cluster.Snapshot();
        return RootCauses.Fold(snapshot, HealthRules.Evaluate(snapshot, []));
    }
}
