namespace Platform.ConfluentClient;

/// <summary>Consumers of Confluent.Kafka that leave it to the broker who reads what (KIP-848, <c>group.protocol=consumer</c>).</summary>
[Collection(nameof(CoordinatorCollection))]
public sealed class NewProtocolTests(PlatformFixture platform) : ConsumingTests(platform)
{
    [Fact]
    public async Task Members_share_all_partitions_and_take_over_when_one_leaves()
    {
        var topic = await Fixture.NewTopicAsync(partitions: 4);
        var group = Fixture.NewName("new-protocol");
        var (first, second) = (Member(group, topic), Member(group, topic));

        Reading.PollUntil(() => (first.Assignment.Count, second.Assignment.Count) == (2, 2), first, second);
        Assert.Equal([0, 1, 2, 3], first.Assignment.Concat(second.Assignment).Select(p => p.Partition.Value).Order());
        second.Close();
        Reading.PollUntil(() => first.Assignment.Count == 4, first);
    }

    [Fact]
    public async Task A_group_goes_on_at_what_it_committed()
    {
        var topic = await Fixture.NewTopicAsync();
        var group = Fixture.NewName("new-commits");
        await Fixture.WriteAsync(topic, "a", "b", "c");

        using (var first = Member(group, topic))
        {
            first.Commit(first.Next());
            first.Close();
        }

        Assert.Equal(["b", "c"], Member(group, topic).ValuesToEnd());
    }

    private IConsumer<string, string> Member(string group, string topic)
    {
        var member = NewConsumer(config => (config.GroupId, config.GroupProtocol) = (group, GroupProtocol.Consumer));
        member.Subscribe(topic);
        return member;
    }
}
