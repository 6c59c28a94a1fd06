using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Tests.Links;

public sealed class LinkedServiceTests
{
    [Fact]
    public void Each_topic_with_definitions_or_progress_has_a_way_to_move()
    {
        TopicKind[] throughRegistryApi = [TopicKinds.Schemas, TopicKinds.Keys];
        TopicKind[] mirrored = [TopicKinds.TaskPositions];

        var staying = TopicKinds.All.Where(kind => kind.Role is TopicRole.Definition or TopicRole.Progress)
            .Except([.. LinkedService.All.SelectMany(service => service.Kinds), .. throughRegistryApi, .. mirrored]);

        // An exporter writes to one other registry, which may be the link's target.
        Assert.Equal([TopicKinds.Exporters], staying);
    }

    [Fact]
    public void The_guide_lists_each_service()
    {
        var rows = LinkedService.All.Select(service => $"| `{service.Name}` | {service.Content} | "
            + $"{string.Join(", ", service.Kinds.Select(kind => $"`{kind.DefaultName}`"))} |");

        Assert.Contains(string.Join('\n', rows), Manual.Read("cluster-link.md"));
    }

    [Theory]
    [InlineData(0, 9_000, 5_000, 20_000, true)]
    [InlineData(0, 5_500, 5_000, 20_000, false)]
    [InlineData(0, 4_000, 5_000, 20_000, false)]
    public void Two_topics_are_consistent_only_if_both_were_idle_at_once(
        long firstFrom, long firstUntil, long secondFrom, long secondUntil, bool expected)
    {
        var topics = new Dictionary<string, IdlePeriod?>
        {
            ["first"] = new(firstFrom, firstUntil),
            ["second"] = new(secondFrom, secondUntil),
            ["lagging"] = null,
        };
        var handover = new Handover("id", "link", "queries", 0, IsFailover: true, new("", "", []), [], topics);

        Assert.Equal(expected, handover.IsConsistent(["first", "second"]));
        Assert.False(handover.IsConsistent(["first", "lagging"]));
        Assert.False(handover.IsConsistent(["first", "not copied"]));
    }
}
