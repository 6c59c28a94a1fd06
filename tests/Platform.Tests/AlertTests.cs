using System.Text.RegularExpressions;

namespace Platform.Tests;

/// <summary>deploy/alerts.yml watches metrics that exist, and the manual says what to do about each alert.</summary>
public sealed partial class AlertTests
{
    private static readonly string Rules = File.ReadAllText(Path.Combine(Repository.Root, "deploy", "alerts.yml"));

    [Fact]
    public void Every_metric_of_the_alerts_is_one_of_ours()
    {
        var source = string.Concat(Directory.EnumerateFiles(Path.Combine(Repository.Root, "src"), "*.cs", SearchOption.AllDirectories)
            .Where(file => file.Contains("Metrics", StringComparison.Ordinal)).Select(File.ReadAllText));

        Assert.All(Metric().Matches(Rules), metric => Assert.Contains($"\"{metric.Value.Replace("_bucket", "")}\"", source));
    }

    [Fact]
    public async Task The_manual_explains_every_alert()
    {
        var page = Manual.Read("operations.md");

        Assert.All(Alert().Matches(Rules), alert => Assert.Contains($"\n| {alert.Groups[1].Value} | ", page));
    }

    [GeneratedRegex("(kafka|platform)_[a-z0-9_]+")]
    private static partial Regex Metric();

    [GeneratedRegex("alert: (\\w+)")]
    private static partial Regex Alert();
}
