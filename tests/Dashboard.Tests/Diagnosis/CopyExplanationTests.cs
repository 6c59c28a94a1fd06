using Platform.Operations.Explanations.Copies;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>"Why are copies missing?", answered from what is known of partitions and brokers.</summary>
public sealed class CopyExplanationTests
{
    private const long MiB = 1024 * 1024;

    private static readonly CopyBroker One = new(1, CopyBrokerState.Up);
    private static readonly CopyBroker Two = new(2, CopyBrokerState.Up);

    [Fact]
    public void Where_all_is_well_there_is_nothing_to_explain() => Assert.Empty(CopyExplanation.Of(Facts([One, Two])).Causes);

    [Fact]
    public void A_follower_that_is_gone_is_named_with_what_happened_to_it()
    {
        var gone = Two with { State = CopyBrokerState.Down, Story = "broker 2 was asked to end" };

        var explanation = CopyExplanation.Of(Facts([One, gone], Partition(0, inSync: [1])));

        var cause = Assert.Single(explanation.Causes);
        Assert.Equal(("broker-down", "Broker 2 is down: orders-0 is under-replicated."), (cause.RuleId, cause.Answer));
        Assert.Equal("Restart broker 2. It catches up automatically.", cause.NextStep);
        Assert.Contains(cause.Evidence, evidence => evidence.Value == "broker 2 was asked to end");
        Assert.Contains("every partition has a leader", explanation.RuledOut);
        Assert.DoesNotContain("every broker that hosts a replica is running", explanation.RuledOut);
    }

    [Fact]
    public void Too_few_copies_in_sync_are_told_with_what_follows_from_them()
    {
        var facts = Facts([One, Two with { State = CopyBrokerState.Down }], Partition(0, inSync: [1]) with { MinInSync = 2 }, Partition(1, inSync: [1]));

        var cause = CopyExplanation.Of(facts).Causes[0];

        Assert.Equal("Broker 2 is down: orders-0, orders-1 are under-replicated. Writes with acks=all are rejected for orders-0.", cause.Answer);
        Assert.Contains(cause.Evidence, evidence => evidence is { Fact: "In-sync replicas of orders-0", Value: "1", Normal: "2, at least 2 for acks=all" });
    }

    [Fact]
    public void A_follower_that_runs_and_is_behind_is_told_from_one_that_is_gone()
    {
        var partition = Partition(0, inSync: [1]) with { Bytes = new Dictionary<int, long> { [1] = 12 * MiB, [2] = 2 * MiB }, Story = "it fetches nothing" };

        var cause = Assert.Single(CopyExplanation.Of(Facts([One, Two], partition)).Causes);

        Assert.Equal(("copy-behind", "Broker 2 is running but not keeping up with the leader of orders-0."), (cause.RuleId, cause.Answer));
        Assert.Equal(["it fetches nothing", "10.0 MiB left to replicate", "1"], cause.Evidence.Select(evidence => evidence.Value));
    }

    [Theory]
    [InlineData(0.97, false, "disk-full", "A disk of broker 2 is full, so replication of orders-0 has stopped.")]
    [InlineData(0.2, true, "disk-failed", "A log directory of broker 2 has failed: orders-0 is under-replicated.")]
    public void Disks_are_told_from_slow_brokers(double used, bool hasFailed, string rule, string answer)
    {
        var facts = Facts([One, Two with { DiskUsed = used }], Partition(0, inSync: [1]) with { Failed = hasFailed ? [2] : [] });

        var cause = Assert.Single(CopyExplanation.Of(facts).Causes);

        Assert.Equal((rule, answer), (cause.RuleId, cause.Answer));
    }

    [Theory, InlineData(0.5), InlineData(null)]
    public void A_reported_full_directory_is_the_cause_at_any_disk_usage(double? used)
    {
        var facts = Facts([One, Two with { DiskUsed = used, HasFullDirectory = true }], Partition(0, inSync: [1]));

        Assert.Equal("disk-full", Assert.Single(CopyExplanation.Of(facts).Causes).RuleId);
    }

    [Fact]
    public void A_partition_without_a_leader_names_who_must_come_back()
    {
        var facts = Facts([One with { State = CopyBrokerState.Down }, Two], Partition(0, inSync: [1]) with { LeaderId = null });

        var cause = Assert.Single(CopyExplanation.Of(facts).Causes);

        Assert.Equal(("no-leader", "orders-0 has no leader: broker 1, which has all records of orders-0, is down."), (cause.RuleId, cause.Answer));
        Assert.Equal("Start broker 1. The partition then gets a leader without data loss. "
            + "If that is impossible, an unclean leader election lets broker 2 lead, but loses the records that it lacks.", cause.NextStep);
    }

    [Fact]
    public void A_throttled_move_says_how_long_it_takes()
    {
        var moving = Partition(0, inSync: [1]) with { Adding = [2], Throttled = [2], Bytes = new Dictionary<int, long> { [1] = 600 * MiB } };

        var cause = Assert.Single(CopyExplanation.Of(Facts([One, Two with { BytesPerSecond = MiB }], moving)).Causes);

        Assert.Equal("Replication of orders-0 to broker 2 is throttled to 1.00 MiB/s. The remaining 600 MiB will take 10 min.", cause.Answer);
        Assert.Equal("being-made", CopyExplanation.Of(Facts([One, Two], moving)).Causes.Single().RuleId);
    }

    [Fact]
    public void A_move_to_a_broker_that_is_down_waits_for_it()
    {
        var facts = Facts([One, Two with { State = CopyBrokerState.Down }], Partition(0, inSync: [1]) with { Adding = [2] });

        Assert.Equal("broker-down", Assert.Single(CopyExplanation.Of(facts).Causes).RuleId);
    }

    private static CopyFacts Facts(CopyBroker[] brokers, params CopyPartition[] partitions) => new() { Brokers = brokers, Partitions = partitions };

    private static CopyPartition Partition(int number, int[] inSync) => new($"orders-{number}", LeaderId: 1, Replicas: [1, 2], inSync);
}
