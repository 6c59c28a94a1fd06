using System.Text.RegularExpressions;
using Platform.Compatibility.Differential;

namespace Platform.Compatibility;

/// <summary>
/// The dashboard raises no false alarm for Java and librdkafka clients with default configs: keyless records, transactions, <c>assign()</c>,
/// a share group, and rolling restarts of consumers.
/// </summary>
[Trait("Suite", "Long")]
public sealed partial class HealthyTrafficTests
{
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(10);

    // The clients outlast the observation, because a group whose consumers have stopped is a legitimate finding.
    private static readonly TimeSpan ClientDuration = Duration + TimeSpan.FromSeconds(10);

    [Fact, Requires(Need.ApacheKafka, Need.Python)]
    public async Task A_healthy_cluster_has_no_finding_for_ten_minutes()
    {
        using var java = await JavaProgram.CompileAsync("traffic");
        await using var platform = await PlatformProcess.StartAsync(brokers: 3);
        foreach (var topic in (string[])["clicks", "payments"])
            Assert.Equal(0, (await ClientScript.PlatformAsync("topics", "create", topic, "--partitions", "6", "-b", platform.BootstrapServers)).ExitCode);
        string[] arguments = [platform.BootstrapServers, $"{ClientDuration.TotalSeconds}"];
        var results = Task.WhenAll(
            RecordsByGroupAsync(java.CommandOf("HealthyTraffic", arguments)),
            RecordsByGroupAsync(ClientScript.Python("healthy_traffic.py", arguments)));

        var findings = await WatchAsync(platform.Dashboard);

        var records = (await results).SelectMany(groups => groups).ToDictionary();
        Assert.True(findings.Count == 0, string.Join('\n', findings));
        Assert.Equal(
            ["java-assign", "java-classic", "java-committed", "java-consumer", "java-share", "librdkafka-assign", "librdkafka-group"],
            records.Where(group => group.Value > 100).Select(group => group.Key).Order());
    }

    /// <summary>Loads the overview once per second, and returns every verdict other than Healthy and every finding.</summary>
    private static async Task<List<string>> WatchAsync(Uri dashboard)
    {
        using var http = new HttpClient { BaseAddress = dashboard };
        using var timer = new PeriodicTimer(TimeSpan.FromSeconds(1));
        var findings = new List<string>();
        var elapsed = Stopwatch.StartNew();
        while (elapsed.Elapsed < Duration && await timer.WaitForNextTickAsync())
        {
            var page = await http.GetStringAsync("/c/local");
            Assert.Contains("data-verdict=", page);
            findings.AddRange(Finding().Matches(page).Select(match => $"{elapsed.Elapsed}: {Tag().Replace(match.Groups["html"].Value, "")}"));
        }
        return findings;
    }

    private static async Task<Dictionary<string, int>> RecordsByGroupAsync(TestCommand clients)
    {
        var output = await (clients with { Timeout = ClientDuration + Eventually.Timeout }).SucceedAsync();
        var rows = output.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(line => line.Split(' '));
        return rows.ToDictionary(row => row[0], row => int.Parse(row[1]));
    }

    [GeneratedRegex("""(?:data-verdict="(?!Healthy)\w+"|class="panel findings")>(?<html>.*?)</section>""", RegexOptions.Singleline)]
    private static partial Regex Finding();

    [GeneratedRegex(@"<[^>]*>|\n")]
    private static partial Regex Tag();
}
