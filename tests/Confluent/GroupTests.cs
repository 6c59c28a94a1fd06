namespace Platform.ConfluentClient;

/// <summary>Consumers of Confluent.Kafka that share partitions.</summary>
[Collection(nameof(CoordinatorCollection))]
public sealed class GroupTests(PlatformFixture platform) : ConsumingTests(platform)
{
    [Theory]
    [InlineData(PartitionAssignmentStrategy.Range)]
    [InlineData(PartitionAssignmentStrategy.RoundRobin)]
    [InlineData(PartitionAssignmentStrategy.CooperativeSticky)]
    public async Task Members_share_all_partitions_and_take_over_when_one_leaves(PartitionAssignmentStrategy strategy)
    {
        var topic = await Fixture.NewTopicAsync(partitions: 4);
        var group = Fixture.NewName("shared");
        var first = Member(group, topic, config => config.PartitionAssignmentStrategy = strategy);
        var second = Member(group, topic, config => config.PartitionAssignmentStrategy = strategy);

        Reading.PollUntil(() => (first.Assignment.Count, second.Assignment.Count) == (2, 2), first, second);
        Assert.Equal([0, 1, 2, 3], first.Assignment.Concat(second.Assignment).Select(p => p.Partition.Value).Order());
        second.Close();
        Reading.PollUntil(() => first.Assignment.Count == 4, first);
    }

    [Fact]
    public async Task Only_the_partitions_that_move_are_taken_away_in_a_cooperative_rebalance()
    {
        var topic = await Fixture.NewTopicAsync(partitions: 4);
        var group = Fixture.NewName("cooperative");
        var (assigned, revoked) = (new List<int>(), new List<int>());
        var first = NewConsumer(config => Cooperative(config, group), builder => builder
            .SetPartitionsAssignedHandler((_, added) => { assigned.AddRange(added.Select(p => p.Partition.Value)); })
            .SetPartitionsRevokedHandler((_, taken) => { revoked.AddRange(taken.Select(p => p.Partition.Value)); }));
        first.Subscribe(topic);
        Reading.PollUntil(() => first.Assignment.Count == 4, first);

        var second = Member(group, topic, config => Cooperative(config, group));
        Reading.PollUntil(() => second.Assignment.Count == 2, first, second);

        Assert.Equal([0, 1, 2, 3], assigned.Order());
        Assert.Equal(second.Assignment.Select(p => p.Partition.Value).Order(), revoked.Order());
    }

    [Fact]
    public async Task A_static_member_that_comes_back_keeps_its_partitions_without_a_rebalance()
    {
        var topic = await Fixture.NewTopicAsync(partitions: 2);
        var group = Fixture.NewName("static");
        var rebalances = 0;
        var stays = NewConsumer(config => Static(config, group, "stays"),
            builder => builder.SetPartitionsAssignedHandler((_, _) => { rebalances++; }));
        stays.Subscribe(topic);
        var restarts = Member(group, topic, config => Static(config, group, "restarts"));
        Reading.PollUntil(() => (stays.Assignment.Count, restarts.Assignment.Count) == (1, 1), stays, restarts);
        var (before, told) = (restarts.Assignment.Single(), rebalances);

        restarts.Close();
        var again = Member(group, topic, config => Static(config, group, "restarts"));
        Reading.PollUntil(() => again.Assignment.Count == 1, stays, again);

        Assert.Equal((before, told), (again.Assignment.Single(), rebalances));
    }

    [Fact]
    public async Task A_second_member_with_the_same_static_name_fences_the_first()
    {
        var topic = await Fixture.NewTopicAsync();
        var group = Fixture.NewName("fenced");
        var first = Member(group, topic, config => Static(config, group, "one"));
        Reading.PollUntil(() => first.Assignment.Count == 1, first);
        var second = Member(group, topic, config => Static(config, group, "one"));

        var error = Assert.Throws<ConsumeException>(() => Reading.PollUntil(() => false, second, first)).Error;

        Assert.Equal((ErrorCode.FencedInstanceId, true), (error.Code, error.IsFatal));
    }

    [Fact]
    public async Task A_group_goes_on_at_what_it_committed_or_stored()
    {
        var topic = await Fixture.NewTopicAsync();
        var group = Fixture.NewName("commits");
        await Fixture.WriteAsync(topic, "a", "b", "c", "d");

        using (var first = Member(group, topic))
        {
            first.Commit(first.Next());
            first.Close();
        }
        using (var second = Member(group, topic, config => config.EnableAutoOffsetStore = false))
        {
            var read = second.Next();
            Assert.Equal("b", read.Message.Value);
            second.StoreOffset(read);
            second.Next();
            Assert.Equal([new TopicPartitionOffset(topic, 0, 2)], second.Commit());
            second.Close();
        }
        var third = Member(group, topic);
        Assert.Equal(["c", "d"], third.ValuesToEnd());
        Assert.Equal(2, third.Committed(PlatformFixture.Limit).Single().Offset.Value);
    }

    [Fact]
    public async Task Topics_that_fit_a_pattern_are_found_when_they_are_made()
    {
        var prefix = Fixture.NewName("pattern");
        await Fixture.Admin.CreateTopicsAsync([new() { Name = prefix + "-a", NumPartitions = 1 }]);
        var consumer = NewConsumer(config => config.TopicMetadataRefreshIntervalMs = 100);
        consumer.Subscribe($"^{prefix}-.*");
        Reading.PollUntil(() => consumer.Assignment.Count == 1, consumer);

        await Fixture.Admin.CreateTopicsAsync([new() { Name = prefix + "-b", NumPartitions = 1 }]);

        Reading.PollUntil(() => consumer.Assignment.Count == 2, consumer);
        Assert.Equal([prefix + "-a", prefix + "-b"], consumer.Assignment.Select(p => p.Topic).Order());
    }

    private IConsumer<string, string> Member(string group, string topic, Action<ConsumerConfig>? change = null)
    {
        var member = NewConsumer(config =>
        {
            config.GroupId = group;
            change?.Invoke(config);
        });
        member.Subscribe(topic);
        return member;
    }

    private static void Cooperative(ConsumerConfig config, string group) =>
        (config.GroupId, config.PartitionAssignmentStrategy) = (group, PartitionAssignmentStrategy.CooperativeSticky);

    private static void Static(ConsumerConfig config, string group, string name) => (config.GroupId, config.GroupInstanceId) = (group, name);
}
