using Platform.Operations.Explanations.Balance;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>"Why do some brokers do more than others?"</summary>
public sealed class BalanceExplanationTests
{
    private static readonly BalanceBroker One = new(1, IsUp: true) { Leads = 4, ShouldLead = 4, Copies = 8 };
    private static readonly BalanceBroker Two = One with { Id = 2 };

    [Fact]
    public void Even_brokers_have_nothing_to_explain()
    {
        var explanation = BalanceExplanation.Of(new BalanceFacts { Brokers = [One, Two] });

        Assert.Empty(explanation.Causes);
        Assert.Contains("replicas are spread evenly", explanation.RuledOut);
    }

    [Fact]
    public void After_a_restart_others_still_lead()
    {
        var facts = new BalanceFacts
        {
            Brokers = [One with { Leads = 8 }, Two with { Leads = 0, Story = "broker 2 started anew" }],
            LedElsewhere = 4,
        };

        var cause = Assert.Single(BalanceExplanation.Of(facts).Causes);

        Assert.Equal("led-elsewhere", cause.RuleId);
        Assert.StartsWith("Broker 2 leads 0 of the 4 partitions for which it is the preferred leader", cause.Answer, StringComparison.Ordinal);
        Assert.Contains(cause.Evidence, evidence => evidence.Value == "broker 2 started anew");
        Assert.Contains(cause.Evidence, evidence => evidence is { Fact: "Partitions led by broker 1", Value: "8", Normal: "4" });
    }

    [Fact]
    public void While_a_broker_is_down_the_others_do_its_work()
    {
        var facts = new BalanceFacts { Brokers = [One with { Leads = 8 }, Two with { IsUp = false, Leads = 0 }] };

        Assert.Equal("Broker 2 is down, and the other brokers carry its load.", Assert.Single(BalanceExplanation.Of(facts).Causes).Answer);
    }

    [Fact]
    public void One_broker_that_holds_most_is_named_and_so_is_a_new_one()
    {
        var facts = new BalanceFacts { Brokers = [One with { Copies = 12 }, Two with { Copies = 0, Leads = 0, ShouldLead = 0 }] };

        var cause = Assert.Single(BalanceExplanation.Of(facts).Causes);

        Assert.Equal("holds-most", cause.RuleId);
        Assert.StartsWith("Broker 1 hosts 12 of 12 replicas, and broker 2 hosts none", cause.Answer, StringComparison.Ordinal);
    }

    [Fact]
    public void Brokers_that_even_out_just_now_are_told_so_first()
    {
        var facts = new BalanceFacts { Brokers = [One with { Copies = 12 }, Two with { Copies = 0 }], Moving = 6, BytesPerSecond = 1024 * 1024 };

        Assert.Equal(["moving", "holds-most"], BalanceExplanation.Of(facts).Causes.Select(cause => cause.RuleId));
        Assert.Equal("6 partitions are being reassigned to other brokers, throttled to 1.00 MiB/s.", BalanceExplanation.Of(facts).Causes[0].Answer);
    }

    [Theory]
    [InlineData(false, "orders-0 receives 90% of the records produced to broker 1: all records with the same key go to one partition.")]
    [InlineData(true, "orders-0 receives 90% of the records produced to broker 1: its topic has no other partition.")]
    public void One_partition_that_gets_most_makes_its_leader_busy(bool isOnlyOne, string answer)
    {
        var busy = One with { WrittenPerSecond = 1_000, Busiest = new BusyPartition("orders-0", 900, isOnlyOne) };

        Assert.Equal(answer, Assert.Single(BalanceExplanation.Of(new BalanceFacts { Brokers = [busy, Two with { WrittenPerSecond = 50 }] }).Causes).Answer);
    }

    [Fact]
    public void Large_partitions_make_even_numbers_uneven()
    {
        var facts = new BalanceFacts { Brokers = [One with { Bytes = 10L << 30 }, Two with { Bytes = 1L << 30 }] };

        Assert.Equal("large-partitions", Assert.Single(BalanceExplanation.Of(facts).Causes).RuleId);
    }
}
