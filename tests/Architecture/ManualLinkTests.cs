using System.Text.Json.Nodes;
using System.Text.RegularExpressions;

namespace Platform.Architecture;

/// <summary>The manual's links lead to files and headings that exist, and its index lists every page.</summary>
public sealed partial class ManualLinkTests
{
    private static readonly string Docs = Path.Combine(SourceTree.Root, "docs");
    private static readonly string[] Pages = Directory.GetFiles(Docs, "*.md", SearchOption.AllDirectories);

    [Fact]
    public void Every_relative_link_has_a_target()
    {
        var pages = Pages.Concat(Directory.GetFiles(SourceTree.Root, "*.md"));

        var broken = pages.SelectMany(page => LinksOf(page).Where(link => !HasTarget(page, link)).Select(link => $"{Path.GetFileName(page)}: {link}"));

        Assert.Empty(broken);
    }

    // docfx fails on such a link, and so would a release.
    [Fact]
    public void No_page_of_the_site_links_to_a_file_that_the_site_lacks()
    {
        var build = JsonNode.Parse(File.ReadAllText(Path.Combine(Docs, "docfx.json")))!["build"]!;
        var globs = build["content"]![0]!["files"]!.AsArray().Concat(build["resource"]![0]!["files"]!.AsArray())
            .Select(glob => Regex.Escape((string)glob!).Replace(@"\*\*", ".*").Replace(@"\*", "[^/]*"));
        var included = $"^(?!README.md)({string.Join('|', globs)})$";
        bool IsInSite(string file) =>
            Regex.IsMatch(Path.GetRelativePath(SourceTree.Root, file).Replace('\\', '/'), included);

        var missing =
            from page in Pages.Concat(Directory.GetFiles(SourceTree.Root, "*.md")).Where(IsInSite)
            from link in LinksOf(page).Where(link => !link.StartsWith('#'))
            where !IsInSite(Path.Combine(Path.GetDirectoryName(page)!, link.Split('#')[0]))
            select $"{Path.GetFileName(page)}: {link}";

        Assert.Empty(missing);
    }

    [Fact]
    public void The_index_lists_every_page()
    {
        var pages = Pages.Select(page => Path.GetRelativePath(Docs, page).Replace('\\', '/'))
            .Where(page => !page.StartsWith("adr/", StringComparison.Ordinal));

        Assert.Equal(["README.md"], pages.Except(LinksOf(Path.Combine(Docs, "README.md"))));
    }

    [Fact]
    public void The_index_of_the_decision_records_has_the_title_of_each()
    {
        var entries = Directory.GetFiles(Path.Combine(Docs, "adr"), "0*.md").Order(StringComparer.Ordinal)
            .Select(record => $"- [{File.ReadLines(record).First()[2..]}]({Path.GetFileName(record)})\n");

        Assert.Equal($"# Decision records\n\n{string.Concat(entries)}", File.ReadAllText(Path.Combine(Docs, "adr", "index.md")));
    }

    // The dashboard's routes have no folder.
    [Fact]
    public void Page_names_are_unique_across_folders() => Assert.Distinct(Pages.Select(Path.GetFileName));

    [Theory]
    [InlineData("src")]
    [InlineData("deploy")]
    public void Every_page_that_a_message_alert_or_chart_value_names_exists(string folder)
    {
        var mentions = (
            from file in Directory.GetFiles(Path.Combine(SourceTree.Root, folder), "*", SearchOption.AllDirectories)
            from mention in PagePath().Matches(File.ReadAllText(file))
            select (File: file, Link: mention.Value)).ToList();

        var pageInRoot = Path.Combine(SourceTree.Root, "README.md");
        Assert.NotEmpty(mentions);
        Assert.DoesNotContain(mentions, mention => !HasTarget(pageInRoot, mention.Link));
    }

    private static IEnumerable<string> LinksOf(string page) =>
        RelativeLink().Matches(InlineCode().Replace(File.ReadAllText(page), "code")).Select(link => link.Groups[1].Value);

    private static bool HasTarget(string page, string link)
    {
        var parts = link.Split('#');
        var target = parts[0].Length == 0 ? page : Path.Combine(Path.GetDirectoryName(page)!, parts[0]);
        if (parts.Length == 1)
            return Path.Exists(target);
        return File.Exists(target) && File.ReadLines(target).Where(line => line.StartsWith('#')).Select(AnchorOf).Contains(parts[1]);
    }

    // As GitHub derives it.
    private static string AnchorOf(string heading) => Punctuation().Replace(heading.TrimStart('#', ' ').ToLowerInvariant(), "").Replace(' ', '-');

    [GeneratedRegex(@"\]\(([\w./#-]+)\)")]
    private static partial Regex RelativeLink();

    [GeneratedRegex(@"\bdocs/[\w/-]+\.md(#[\w-]+)?")]
    private static partial Regex PagePath();

    [GeneratedRegex("`[^`\n]+`")]
    private static partial Regex InlineCode();

    [GeneratedRegex(@"[^\w\s-]")]
    private static partial Regex Punctuation();
}
