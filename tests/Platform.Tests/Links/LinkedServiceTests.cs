using Platform.Operations.Admin;
using Platform.Operations.Copying;
using Platform.Operations.Services;

namespace Platform.Tests.Links;

public sealed class LinkedServiceTests
{
    private const string ExistingTopic = "fails, unless you exclude the topic";

    /// <summary>The topics that no standby copy covers: their content, the link's way, and that of a restore.</summary>
    private static readonly Dictionary<TopicKind, string[]> OtherWays = new()
    {
        [TopicKinds.Schemas] =
        [
            "Schemas with their ids, and the registry's configs",
            $"with a source registry; configs with `services={LinkCreation.RegistryService}`",
            "adds the missing ones",
        ],
        [TopicKinds.Keys] = ["Keys for field-level encryption", $"`{LinkCreation.KeySyncConfig}`", ExistingTopic],
        // An exporter writes to one other registry, which may be the link's target.
        [TopicKinds.Exporters] = ["Schema exporters", "not copied, and reported", ExistingTopic],
        [TopicKinds.TaskPositions] =
            ["The positions of Streams applications and queries", "as mirror topics", ExistingTopic],
    };

    [Fact]
    public void Each_topic_with_definitions_or_progress_has_a_way_to_move()
    {
        var kinds = TopicKinds.All.Where(kind => kind.Role is TopicRole.Definition or TopicRole.Progress);

        Assert.Equal(kinds.Where(kind => LinkedService.Of(kind) is null).ToHashSet(), [.. OtherWays.Keys]);
    }

    // Run with REWRITE=1 to update the page.
    [Fact]
    public void The_reference_lists_what_links_and_backups_carry_over()
    {
        var services = LinkedService.All.Select(service =>
            Row(service.Kinds, service.Content, $"`services={service.Name}`", "lets the service import them"));
        var others = OtherWays.Select(way => Row([way.Key], way.Value[0], way.Value[1], way.Value[2]));

        Manual.AssertSection("service-topics.md", $"""
            ## What is carried over

            A [backup](../operations/backup.md) has all of these. The configs of a
            [cluster link](../operations/cluster-link.md#services) select what it copies.

            | Content | Topics | Link | A restore into a cluster that uses the topic |
            |--|--|--|--|
            {string.Join('\n', services.Concat(others))}

            """);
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

    private static string Row(IEnumerable<TopicKind> kinds, string content, string link, string restore) =>
        $"| {content} | {string.Join(", ", kinds.Select(kind => $"`{kind.DefaultName}`"))} | {link} | {restore} |";
}
