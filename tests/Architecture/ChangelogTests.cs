using System.Xml.Linq;

namespace Platform.Architecture;

public sealed class ChangelogTests
{
    [Fact]
    public void The_changelog_starts_with_the_current_version_and_versions_increase()
    {
        var current = XDocument.Load(Path.Combine(SourceTree.Root, "Directory.Build.props")).Descendants("Version").Single().Value;

        var versions = File.ReadLines(Path.Combine(SourceTree.Root, "CHANGELOG.md"))
            .Where(line => line.StartsWith("## ", StringComparison.Ordinal)).Select(line => Version.Parse(line[3..])).ToList();

        Assert.Equal(Version.Parse(current), versions[0]);
        Assert.Equal(versions.Distinct().OrderDescending(), versions);
    }
}
