using Platform.Operations.Services;

namespace Platform.Tests;

/// <summary>The tables of docs/reference/service-topics.md are generated. Run with REWRITE=1 to update them.</summary>
public sealed class ServiceTopicPageTests
{
    [Fact]
    public void The_page_has_every_declared_topic()
    {
        var rows = TopicKinds.All.Select(kind => Row(
            Code(kind.Names), kind.Owner, Code([kind.NameConfig]), $"{kind.Role}".ToLowerInvariant() + (kind.HasSecrets ? ", secret" : ""),
            $"{kind.Partitions?.ToString(System.Globalization.CultureInfo.InvariantCulture) ?? "varies"}", kind.CleanupPolicy,
            string.Join(", ", kind.Operations)));

        Manual.AssertSection("service-topics.md", $"""
            ## Topics

            | Default names | Owner | Renamed by | Role | Partitions | `cleanup.policy` | The owner's ACLs |
            |--|--|--|--|--|--|--|
            {string.Join('\n', rows)}

            """);
    }

    [Fact]
    public void The_page_has_every_declared_group()
    {
        var rows = GroupKind.All.Select(kind => Row(Code(kind.Names), kind.Owner, Code([kind.NameConfig])));

        Manual.AssertSection("service-topics.md", $"""
            ## Groups

            | Default ids | Owner, which needs Read | Renamed by |
            |--|--|--|
            {string.Join('\n', rows)}

            """);
    }

    private static string Row(params string[] cells) => $"| {string.Join(" | ", cells)} |";

    private static string Code(IEnumerable<string?> names) =>
        string.Join(", ", names.OfType<string>().Select(name => $"`{name}`"));
}
