using Platform.Client.Admin;
using Platform.Dashboard;
using Platform.Operations.Copying;
using Platform.Operations.Health;

namespace Platform.Tests.Links;

/// <summary>Cluster links in the dashboard and in the doctor.</summary>
[Trait("Suite", "Slow")]
public sealed class LinkHealthTests(LinkSites sites) : IClassFixture<LinkSites>
{
    private const long HourMs = 3_600_000;

    [Fact]
    public async Task A_failed_mirror_is_on_the_page_and_on_the_overview()
    {
        await sites.Source.CreateTopicAsync("orders");
        await sites.SucceedAsync("POST ?link_name=move", sites.LinkWith("topics=orders"));
        await UntilShownAsync("links", ">done<");

        await sites.Source.Admin.DeleteTopicsAsync(["orders"]).ThrowIfAnyFailed();
        await sites.Source.CreateTopicAsync("orders");

        await UntilShownAsync("links", "orders: The source topic was deleted and created again");
        await UntilShownAsync("", "Link move has stopped copying orders after an error.");
        Assert.Equal(["mirror-failed"], await RulesAboutAsync("move"));
    }

    [Theory]
    [InlineData("recent", 0, 1000, null, null)]
    [InlineData("late", 0, HourMs, null, "link-lag")]
    [InlineData("cut-off", 0, HourMs, "The source cluster is unavailable.", "link-unavailable")]
    [InlineData("silent", HourMs, HourMs, null, "link-unavailable")]
    public async Task The_doctor_judges_a_link_by_its_reports(
        string link, long silenceMs, long lagMs, string? problem, string? rule)
    {
        await ReportAsync(link, silenceMs, new PartitionReport(SourceEnd: 10, NowMs - lagMs), problem);

        Assert.Equal(rule, (await RulesAboutAsync(link)).SingleOrDefault());
    }

    [Fact]
    public async Task A_link_that_copies_records_but_no_schemas_is_incomplete()
    {
        var caughtUp = new PartitionReport(SourceEnd: 0, NowMs);

        await ReportAsync("partial", 0, caughtUp, problem: null, "The link cannot update its schemas.");

        Assert.Equal(["link-incomplete"], await RulesAboutAsync("partial"));
    }

    [Fact]
    public async Task A_stopped_link_is_incomplete_while_no_server_imports_its_queries()
    {
        await ReportAsync("unclaimed", 0, new PartitionReport(SourceEnd: 0, NowMs), problem: null);
        var links = new LinkAdmin(sites.Target);
        var link = (await links.ListAsync(default)).Single(one => one.Name == "unclaimed");
        await links.FailOverAsync(link.Mirrors, default);
        var copy = new HandedCopy("_standby.sql-commands.unclaimed.other", "other", []);
        var handover = new Handover("id", "unclaimed", "queries", NowMs - (HourMs / 2), IsFailover: true, copy, [],
            new Dictionary<string, IdlePeriod?>());
        var log = new HandoverLog(sites.Target);
        await log.CreateAsync(default);

        await log.AppendAsync(new("id") { Handover = handover }, default);
        Assert.Equal(["link-incomplete"], await RulesAboutAsync("unclaimed"));

        await log.AppendAsync(new("id") { IsDone = true }, default);
        Assert.Empty(await RulesAboutAsync("unclaimed"));
    }

    [Fact]
    public void The_first_copy_is_measured_from_the_log_start_offset_of_the_source()
    {
        var report = new LinkReport(0) { Partitions = [new(SourceEnd: 1100, CaughtUpMs: 0, SourceStart: 1000)] };
        var topic = new MirrorTopic(null!, []);

        Assert.Equal(0.25, new MirrorStatus(topic, [1025], report, NowMs).Progress);
        Assert.Equal(0, new MirrorStatus(topic, [0], report, NowMs).Progress);
    }

    private static long NowMs => DateTimeOffset.UtcNow.ToUnixTimeMilliseconds();

    private Task UntilShownAsync(string path, string text) =>
        Eventually.AssertAsync(async () => Assert.Contains(text, await sites.ReadDashboardAsync(path)));

    /// <summary>Creates an empty mirror topic with the name of its link, and writes the reports of a task.</summary>
    private async Task ReportAsync(
        string link, long silenceMs, PartitionReport partition, string? problem, params string[] lastingWarnings)
    {
        var configs = new Dictionary<string, string?> { [MirrorTopic.LinkConfig] = link };
        await sites.Target.CreateTopicsAsync([new NewTopic(link, 1, 1) { Configs = configs }]).ThrowIfAnyFailed();
        await LinkReports.EnsureTopicAsync(sites.Target, default);
        await Eventually.TrueAsync(async () => (await sites.Target.ListTopicsAsync()).Any(topic => topic.Name == link));
        var id = (await sites.Target.DescribeTopicsAsync([link]))[0].Id.ToString();
        var report = new LinkReport(NowMs - silenceMs);
        var lasting = lastingWarnings.Select(text => new Difference(DifferenceKind.Schema, text) { IsLasting = true });
        await using var producer = LinkReports.CreateProducer(sites.Target.Cluster.Options);
        await producer.SendAsync(LinkReports.RecordOf(link, LinkReports.TaskPrefix + 0, report.With([.. lasting])));
        var ofTopic = report with { TopicId = id, Partitions = [partition], Problem = problem };
        await producer.SendAsync(LinkReports.RecordOf(link, link, ofTopic));
    }

    private async Task<List<string>> RulesAboutAsync(string link)
    {
        await using var doctor = new ClusterDoctor(new DashboardOptions { BootstrapServers = sites.TargetServers });
        var findings = (await doctor.ExamineAsync(TimeSpan.Zero, group: null, default)).Complaints
            .Select(complaint => complaint.Finding).ToList();
        Assert.DoesNotContain(findings, finding => finding.Subject == "links");
        return [.. findings.Where(finding => finding.Subject == link).Select(finding => finding.RuleId)];
    }
}
