using System.Text;
using System.Text.Json;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Dashboard;
using Platform.Operations.Copying;
using Platform.Operations.Health;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

/// <summary>One list of differences in the dry run, `describe`, the health status, `promote` and `failover`.</summary>
[Trait("Suite", "Slow")]
public sealed class DifferenceTests(LinkSites sites) : IClassFixture<LinkSites>
{
    [Fact]
    public async Task The_dry_run_describe_the_doctor_and_promote_show_the_same_differences()
    {
        await using var source = await BackupCluster.StartAsync();
        foreach (var topic in new[] { "shop-orders", "shop-taken", "unselected" })
            await source.CreateTopicAsync(topic);
        await source.Admin.SetScramPasswordAsync("app", "a password");
        await sites.Target.CreateTopicsAsync([new NewTopic("shop-taken", 1)]).ThrowIfAnyFailed();
        string[] wanted =
        [
            "config min.insync.replicas nothing expected", "schema - nothing expected", "topic shop-taken nothing",
            "topic typo nothing", "topic unselected nothing expected", "user app nothing expected",
        ];

        var dryRun = await DifferencesAsync($"create shop --source {source.Servers} --topic shop-* --topic typo "
            + $"--dry-run --connect {sites.ConnectUrl}");
        await using var link = new RunningLink(
            "shop", source.Servers, sites.Target.Cluster.Options, "topics=shop-*,typo", "services=queues");

        Assert.Equal(wanted, dryRun.Select(CodeOf).Order(StringComparer.Ordinal));
        await Eventually.AssertAsync(async () => Assert.Equal(dryRun, await DifferencesAsync("describe shop")));
        var unexpected = dryRun.FindAll(difference => !difference.IsExpected);
        await Eventually.EqualAsync($"Link shop does not copy everything. {unexpected[1]} It has 1 other problem.",
            () => FindingAsync("shop"));
        Assert.Equal(dryRun, await DifferencesAsync("promote shop --dry-run"));
        Assert.Equal(dryRun, (await DifferencesAsync("failover shop --dry-run")).Where(one => one.MirrorTopic is null));
        var rest = (await sites.SucceedAsync("GET /shop")).GetProperty("differences").EnumerateArray();
        Assert.Equal(dryRun.Select(one => one.Description).Order(),
            rest.Select(one => one.GetProperty("description").GetString()).Order());
        var series = LinkMetricsTests.Measure();
        Assert.Contains("kafka_connect_link_differences false topic shop 0 2", series);
        Assert.Contains("kafka_connect_link_differences true user shop 0 1", series);
        Assert.Contains("kafka_connect_link_differences false user shop 0 0", series);
        Assert.Equal(dryRun, await DifferencesAsync("promote shop"));
    }

    [Fact]
    public async Task A_group_with_other_offsets_raises_an_alert_and_fails_the_dry_run_of_an_exact_promotion()
    {
        var partition = new Protocol.TopicPartition("bills", 0);
        await sites.Source.CreateTopicAsync("bills");
        await using var link = new RunningLink(
            "bills", sites.Source.Servers, sites.Target.Cluster.Options, "topics=bills");
        await sites.UntilStateAsync("bills", "bills", "ACTIVE");
        foreach (var (admin, offset) in new[] { (sites.Target, 5), (sites.Source.Admin, 0) })
        {
            var offsets = new Dictionary<Protocol.TopicPartition, OffsetAndMetadata> { [partition] = new(offset) };
            await admin.AlterGroupOffsetsAsync("billing", offsets).ThrowIfAnyFailed();
        }

        await Eventually.AssertAsync(
            async () => Assert.Contains("bills: The group billing", await FindingAsync("bills")));

        Assert.Contains("group billing exact-promotion", (await DifferencesAsync("describe bills")).Select(CodeOf));
        Assert.Equal(1, (await RunAsync("promote bills --dry-run")).ExitCode);
        Assert.Equal(0, (await RunAsync("promote bills --dry-run --allow-inexact-offsets")).ExitCode);
    }

    [Theory]
    [InlineData("released", """{"updatedMs":1,"warnings":["No schemas."]}""")]
    [InlineData("later",
        """{"updatedMs":1,"differences":[{"kind":"new","description":"No schemas.","blocks":"new"}]}""")]
    public async Task The_report_of_a_worker_of_another_release_is_read(string link, string report)
    {
        await LinkReports.EnsureTopicAsync(sites.Target, default);
        await using var producer = LinkReports.CreateProducer(sites.Target.Cluster.Options);

        await producer.SendAsync(new ProducerRecord(
            LinkReports.Topic, Encoding.UTF8.GetBytes(report), Encoding.UTF8.GetBytes($"{link}/#task-0")));

        Assert.Equal([new(DifferenceKind.Other, "No schemas.")], await DifferencesAsync($"describe {link}"));
        var described = JsonElement.Parse((await RunAsync($"describe {link} --json")).Output);
        Assert.Equal("No schemas.", Assert.Single(described.GetProperty("problems").EnumerateArray()).GetString());
    }

    [Fact]
    public void A_report_has_the_warnings_that_a_released_reader_needs()
    {
        var report = new LinkReport(1).With([new(DifferenceKind.EncryptionKey, "No keys.")]);

        var stored = JsonElement.Parse(JsonSerializer.Serialize(report, LinkJson.Default.LinkReport));

        Assert.Equal("""["No keys."]""", stored.GetProperty("warnings").GetRawText());
        Assert.Equal("encryption-key", stored.GetProperty("differences")[0].GetProperty("kind").GetString());
    }

    private static string CodeOf(Difference one) => $"{StoredNames<DifferenceKind>.Of(one.Kind)} {one.Resource ?? "-"} "
        + StoredNames<Blocks>.Of(one.Blocks) + (one.IsExpected ? " expected" : "");

    private Task<CommandResult> RunAsync(string command) =>
        CliCluster.RunAsync($"links {command} -b {sites.TargetServers}");

    /// <summary>In a fixed order, and without the age, which a dry run does not know. Empty after an error.</summary>
    private async Task<List<Difference>> DifferencesAsync(string command)
    {
        var result = await RunAsync($"{command} --json");
        if (result.ExitCode != 0)
            return [];
        var differences = JsonElement.Parse(result.Output).GetProperty("differences")
            .Deserialize<List<Difference>>(JsonSerializerOptions.Web)!;
        return [.. differences.Select(one => one with { IsLasting = false }).OrderBy(CodeOf, StringComparer.Ordinal)];
    }

    private async Task<string?> FindingAsync(string link)
    {
        await using var doctor = new ClusterDoctor(new DashboardOptions { BootstrapServers = sites.TargetServers });
        var complaints = (await doctor.ExamineAsync(TimeSpan.Zero, group: null, default)).Complaints;
        return complaints.Select(one => one.Finding).SingleOrDefault(finding => finding.Subject == link)?.Summary;
    }
}
