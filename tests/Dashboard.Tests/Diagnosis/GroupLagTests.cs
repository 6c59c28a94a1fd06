using Platform.Operations.Diagnosis;
using Platform.Operations.Explanations;
using Platform.Operations.Explanations.Lag;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>The lag of a group is explained from what the sampler has seen second by second.</summary>
public sealed class GroupLagTests
{
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1).WithTopic("orders", partitions: 3);
    private SampleState _state = SampleState.Empty;

    [Fact]
    public void One_hot_partition_is_named_and_more_consumers_are_not_proposed()
    {
        Watch(seconds: 30, second => _cluster
            .At("orders", 0, 0, second * 1_000).At("orders", 1, 0, second * 10).At("orders", 2, 0, second * 10)
            .WithGroup("billing", "Stable", 3, "orders", second * 300, second * 10, second * 10));

        var cause = Explain().Causes[0];

        Assert.Equal("hot-partition", cause.RuleId);
        Assert.StartsWith("orders-0 receives 100 times as many records as the other partitions", cause.Answer, StringComparison.Ordinal);
    }

    [Fact]
    public void An_open_transaction_that_somebody_found_comes_before_the_standstill_that_it_causes()
    {
        Watch(seconds: 90, second => _cluster
            .At("orders", 0, 0, second * 10).WithGroup("billing", "Stable", 1, "orders", Math.Min(second * 10, 100)));
        var held = new OpenTransaction(100, 7, "payments", TimeSpan.FromSeconds(80));

        var diagnosis = Explain(new LagDetails(
            new Dictionary<TopicPartition, OpenTransaction> { [new("orders", 0)] = held }, new Dictionary<string, long>(), null));

        Assert.Equal("open-transaction", diagnosis.Causes[0].RuleId);
        Assert.Equal("stalled", Explain().Causes[0].RuleId);
    }

    [Fact]
    public void A_consumer_that_comes_and_goes_is_named_without_a_history_from_the_coordinator()
    {
        Watch(seconds: 30, second => _cluster
            .At("orders", 0, 0, second * 1_000).WithGroup("billing", "Stable", 1 + second / 4 % 2, "orders", second, second, second));

        Assert.Equal("flapping-member", Explain().Causes[0].RuleId);
    }

    [Fact]
    public void Rebalances_are_ruled_out_only_if_their_history_was_read()
    {
        Watch(seconds: 20, second => _cluster.At("orders", 0, 0, second * 1_000).WithGroup("billing", "Stable", 1, "orders", second, 0, 0));

        Assert.Contains("the group is not rebalancing", Explain(WithHistory([])).RuledOut);
        Assert.DoesNotContain("the group is not rebalancing", Explain(WithHistory(null)).RuledOut);
    }

    [Fact]
    public void A_rebalance_cause_is_recognized_by_its_code_whatever_its_text_is()
    {
        Watch(seconds: 20, second => _cluster.At("orders", 0, 0, second * 1_000).WithGroup("billing", "Stable", 1, "orders", second, 0, 0));
        var rebalance = new GroupRebalance(DateTimeOffset.FromUnixTimeMilliseconds(19_000), TimeSpan.Zero, null, "", 0)
        {
            Causes = [new RebalanceCause("member-1", "reader", "any wording") { Kind = RebalanceCauseKind.PollTimeout }],
        };

        Assert.Equal("late-poll", Explain(WithHistory([rebalance])).Causes[0].RuleId);
    }

    [Fact]
    public void Without_throttle_times_a_quota_of_the_client_id_is_suspected_and_not_ruled_out()
    {
        Watch(seconds: 60, second => _cluster
            .At("orders", 0, 0, second * 30).WithGroup("billing", "Stable", 1, "orders", second * 10));
        var quotas = new Dictionary<string, double?> { ["billing-client"] = 10_000 };

        var explanation = Explain(WithHistory([]) with { ByteRateQuotas = quotas });

        Assert.Equal("maybe-throttled", explanation.Causes[0].RuleId);
        Assert.DoesNotContain("no quota throttles the consumers", explanation.RuledOut);
    }

    private static LagDetails WithHistory(IReadOnlyList<GroupRebalance>? rebalances) =>
        new(new Dictionary<TopicPartition, OpenTransaction>(), new Dictionary<string, long>(), null) { Rebalances = rebalances };

    private void Watch(int seconds, Action<int> happens)
    {
        for (var second = 1; second <= seconds; second++)
        {
            happens(second);
            _state = SnapshotBuilder.Next(_state, _cluster.Facts, second * 1_000);
        }
    }

    private Explanation Explain(LagDetails? details = null) =>
        GroupLag.Explain(_state.Snapshot!, _state.Snapshot!.Group("billing")!, details);
}
