using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Tests.Diagnosis;

/// <summary>Goal: what happens to a group is told once, and nothing else is. Method: a look each second.</summary>
public sealed class GroupEventsTests
{
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1, 2).WithTopic("orders", partitions: 2).At("orders", 0, 0, 100);
    private readonly List<string> _told = [];
    private IReadOnlyList<GroupRebalance> _history = [RebalanceAt(-60_000)];
    private KnownGroups _known = KnownGroups.None;
    private SampleState _state = SampleState.Empty;
    private long _nowMs;

    [Fact]
    public void A_group_that_reads_as_it_should_is_not_worth_a_word()
    {
        for (var offset = 10; offset < 100; offset += 10)
            Look(seconds: 1, _cluster.WithGroup("billing", "Stable", 2, "orders", offset, 0));

        Assert.Empty(_told);
    }

    [Fact]
    public void Members_that_come_and_go_rebalance_and_empty_it()
    {
        Look(seconds: 2, _cluster.WithGroup("billing", "Stable", 1, "orders", 100, 0));
        Look(seconds: 2, _cluster.WithGroup("billing", "Stable", 2, "orders", 100, 0));
        Look(seconds: 2, _cluster.WithGroup("billing", "Empty", 0, "orders", 100, 0));

        Assert.Equal(["Group billing rebalanced: 2 members, 2 partitions assigned.", "The last member of group billing left."], _told);
    }

    [Fact]
    public void It_gets_stuck_once_when_nothing_moves_for_a_minute()
    {
        Look(seconds: 200, _cluster.WithGroup("billing", "Stable", 1, "orders", 40, 0));

        Assert.Equal(["Group billing is stalled with a lag of 60 records."], _told);
    }

    [Theory]
    [InlineData("Stable", 1, 10, "The offsets of group billing moved back: 30 records will be consumed again.")]
    [InlineData("Empty", 0, 10, "The offsets of group billing were reset: 30 records will be consumed again.")]
    [InlineData("Empty", 0, 90, "The offsets of group billing were reset: 50 records will be skipped.")]
    public void Offsets_that_no_reader_would_commit_were_set_by_somebody(string state, int members, int offset, string expected)
    {
        Look(seconds: 2, _cluster.WithGroup("billing", "Stable", 1, "orders", 40, 0));
        Look(seconds: 2, _cluster.WithGroup("billing", state, members, "orders", 40, 0));
        _told.Clear();

        Look(seconds: 2, _cluster.WithGroup("billing", state, members, "orders", offset, 0));

        Assert.Equal([expected], _told);
    }

    [Fact]
    public void The_commit_of_a_member_that_came_and_went_between_two_samples_is_not_a_reset()
    {
        _history = [RebalanceAt(4_500)];

        AdvanceWithoutMembers();

        Assert.Empty(_told);
    }

    [Fact]
    public void Without_a_rebalance_history_an_advance_is_not_known_to_be_a_reset()
    {
        _history = [];

        AdvanceWithoutMembers();

        Assert.StartsWith("The offsets of group billing advanced by 3 records while it had no", Assert.Single(_told));
    }

    [Fact]
    public void Commits_of_consumers_that_use_assign_are_not_resets()
    {
        for (var offset = 10; offset <= 100; offset += 10)
            Look(seconds: 2, _cluster.WithGroup("flink-job", "Empty", 0, "orders", offset, 0));

        Assert.Empty(_told);
    }

    [Fact]
    public void It_is_gone_when_no_coordinator_knows_it_for_a_while()
    {
        Look(seconds: 2, _cluster.WithGroup("billing", "Empty", 0, "orders", 40, 0));
        Look(seconds: 5, _cluster.WithoutGroup("billing"));
        Look(seconds: 2, _cluster.WithGroup("billing", "Empty", 0, "orders", 40, 0));
        Assert.Empty(_told);

        _cluster.Silent = [2];
        Look(seconds: 60, _cluster.WithoutGroup("billing"));
        Assert.Empty(_told);

        _cluster.Silent = [];
        Look(seconds: 60, _cluster);
        Assert.Equal(["Group billing was deleted, or its offsets expired."], _told);
    }

    private static GroupRebalance RebalanceAt(long atMs) =>
        new(DateTimeOffset.FromUnixTimeMilliseconds(atMs), TimeSpan.Zero, null, "", 0);

    private void AdvanceWithoutMembers()
    {
        Look(seconds: 2, _cluster.WithGroup("billing", "Stable", 1, "orders", 40, 0));
        Look(seconds: 2, _cluster.WithGroup("billing", "Empty", 0, "orders", 40, 0));
        _told.Clear();
        Look(seconds: 2, _cluster.WithGroup("billing", "Empty", 0, "orders", 43, 0));
    }

    private void Look(int seconds, FakeCluster cluster)
    {
        for (var i = 0; i < seconds; i++)
        {
            _state = SnapshotBuilder.Next(_state, cluster.Facts, _nowMs += 1_000);
            (var told, var advances, _known) = GroupEvents.Next(_known, _state.Snapshot!);
            _told.AddRange(told.Select(one => one.Text));
            _told.AddRange(advances.Select(one => GroupEvents.Explain(one, _history)?.Text).OfType<string>());
        }
    }
}
