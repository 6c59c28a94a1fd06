using System.Text.RegularExpressions;
using Platform.Dashboard;
using Platform.Dashboard.Hosting;
using Platform.Hosting;
using Platform.Testing.Host;

namespace Platform.Tests.Servers;

/// <summary>Follows the links of the embedded manual over HTTP.</summary>
public sealed partial class DashboardManualTests
{
    private const string ManualPath = "/kafka/c/local/manual";

    // The routes of 0.2.0, which users may have bookmarked.
    private const string ReleasedPages = """
        README access-rules apis backup chaos cli commands compatibility compatibility-http concepts config-providers
        configuration connect connect-configuration connect-converters connect-databases connect-files connect-http
        connect-mirror connect-plugins connect-s3 dashboard dotnet-client dump-log first-steps groups http install
        kubernetes messages metrics operations performance protocol replace-kafka replication runbook schemas security
        serialization simulation sql sql-reference sql-syntax storage streams testing tiered-storage tutorial
        two-phase-commit undelete upgrade
        """;

    [Fact]
    public async Task Every_link_from_the_dashboard_and_within_the_manual_has_a_target()
    {
        var pages = await ReadPagesAsync();
        var released = ReleasedPages.Split().Select(name => $"{ManualPath}/{name}");
        var links = pages.Values.SelectMany(html => Href().Matches(html)).Select(link => link.Value).ToList();

        foreach (var link in links.Concat(LinksOfComponents()).Concat(released))
        {
            var parts = link.Split('#');
            Assert.True(pages.TryGetValue(parts[0], out var html), $"{link} is not a page");
            Assert.True(parts.Length == 1 || html.Contains($"id=\"{parts[1]}\""), $"{link} is not a heading");
        }

        // A link that the renderer cannot resolve becomes plain text, which the loop cannot see.
        var listed = Href().Matches(pages[ManualPath]).Select(link => link.Value);
        Assert.Equal([ManualPath, $"{ManualPath}/README"], pages.Keys.Except(listed));
        Assert.Contains($"{ManualPath}/security#rest-proxy-and-schema-registry", pages[$"{ManualPath}/http"]);
        Assert.Contains($"{ManualPath}/http#limits", pages[$"{ManualPath}/schema-registry"]);
        Assert.Contains($"{ManualPath}/install#archive", pages[$"{ManualPath}/install"]);
        Assert.Contains("<td>Architecture</td>", pages[ManualPath]);
    }

    // From the source, because a component may show its link only in some states.
    private static List<string> LinksOfComponents()
    {
        var links = Directory.GetFiles(Path.Combine(Repository.Root, "src"), "*.razor", SearchOption.AllDirectories)
            .SelectMany(file => ComponentLink().Matches(File.ReadAllText(file)))
            .Select(link => ManualPath + link.Value).ToList();
        Assert.Contains($"{ManualPath}/sql", links);
        return links;
    }

    private static async Task<Dictionary<string, string>> ReadPagesAsync()
    {
        await using var cluster = await PlatformTestHost.StartAsync();
        await using var dashboard = DashboardHost.Build(new DashboardOptions
        {
            BootstrapServers = cluster.BootstrapServers,
            DashboardPort = 0,
            PathPrefix = "/kafka",
            Manual = EmbeddedManual.Read,
        });
        await dashboard.StartAsync();
        using var http = new HttpClient { BaseAddress = DashboardHost.AddressOf(dashboard) };
        var paths = Directory.GetFiles(Path.Combine(Repository.Root, "docs"), "*.md", SearchOption.AllDirectories)
            .Where(file => Directory.GetParent(file)!.Name != "adr")
            .Select(file => $"{ManualPath}/{Path.GetFileNameWithoutExtension(file)}");
        var pages = new Dictionary<string, string>();
        foreach (var path in paths.Prepend(ManualPath))
        {
            var article = Article().Match(await http.GetStringAsync(path));
            Assert.True(article.Success, $"{path} shows no page of the manual");
            pages.Add(path, article.Value);
        }
        await dashboard.StopAsync();
        return pages;
    }

    [GeneratedRegex("<article class=\"manual\">.*</article>", RegexOptions.Singleline)]
    private static partial Regex Article();

    [GeneratedRegex("(?<=href=\")(?!https?://)[^\"]*")]
    private static partial Regex Href();

    [GeneratedRegex("(?<=}/manual)[^\"]*")]
    private static partial Regex ComponentLink();
}
