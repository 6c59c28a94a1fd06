using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

public sealed class VoterDownRuleTests
{
    private const long LeaderNowMs = 5_000_000;
    private const long Never = -1;

    private ClusterSnapshot _snapshot = new FakeCluster().WithBrokers(1, 2).Snapshot();

    [Fact]
    public void A_voter_that_has_stopped_fetching_is_named_although_all_brokers_are_up()
    {
        Assert.Null(Sample(0, LeaderNowMs, LeaderNowMs - 500, LeaderNowMs - 9_000));

        var finding = Sample(1_000, LeaderNowMs, LeaderNowMs - 500, LeaderNowMs - 10_000)!;

        Assert.Equal(HealthLevel.AtRisk, finding.Level);
        Assert.Equal("Controller 3 is down or unreachable: 2 of 3 quorum voters are up, and one more failure loses "
            + "the quorum.", finding.Summary);
        Assert.StartsWith("Start node 3", finding.NextStep);
    }

    [Fact]
    public void A_quorum_that_survives_another_failure_is_only_degraded() =>
        Assert.Equal(HealthLevel.Degraded, Sample(0, LeaderNowMs, LeaderNowMs, LeaderNowMs, LeaderNowMs, 1)!.Level);

    [Fact]
    public void A_voter_without_a_fetch_since_the_election_gets_time_to_start()
    {
        Assert.Null(Sample(0, LeaderNowMs, LeaderNowMs, LeaderNowMs));
        Assert.Null(Sample(60_000, Never, LeaderNowMs, LeaderNowMs));
        Assert.Null(Sample(69_000, Never, LeaderNowMs, LeaderNowMs));
        Assert.StartsWith("Controller 1 is down", Sample(70_000, Never, LeaderNowMs, LeaderNowMs)!.Summary);
        Assert.Null(Sample(71_000, LeaderNowMs, LeaderNowMs, LeaderNowMs));
    }

    [Fact]
    public void A_quorum_without_a_description_or_without_fetch_times_is_not_reported()
    {
        Assert.Empty(VoterState.AllOf(quorum: null, _snapshot, nowMs: 0));
        Assert.Null(Sample(0, Never, Never, Never));
        Assert.Null(Sample(60_000, Never, Never, Never));
    }

    private Finding? Sample(long nowMs, params long[] lastFetchMs)
    {
        var voters = lastFetchMs.Select((fetchMs, index) => new QuorumReplica(index + 1, 0, fetchMs, fetchMs));
        var quorum = new QuorumDescription(LeaderId: 2, LeaderEpoch: 1, HighWatermark: 0, [.. voters], []);
        _snapshot = _snapshot with { TakenAtMs = nowMs, Voters = VoterState.AllOf(quorum, _snapshot, nowMs) };
        return HealthRules.Evaluate(_snapshot, []).SingleOrDefault()?.Finding;
    }
}
