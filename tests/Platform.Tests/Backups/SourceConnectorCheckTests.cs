using Platform.Tests.Cli;
using static Platform.Tests.Backups.BackupCluster;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>A restore warns if it separates the offsets of a source connector from one of its topics.</summary>
[Trait("Suite", "Slow")]
public sealed class SourceConnectorCheckTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    private const string WithoutTopic = "source connector shop are restored without its topics payments.";
    private const string WithoutOffsets = "source connector shop are not restored with its topics orders.";

    [Fact]
    public async Task Only_a_restore_that_separates_offsets_and_topics_warns()
    {
        await BackUpConnectorsAsync();
        (string Options, string? Warning)[] cases =
        [
            ("", null),
            ("--topic _connect-* --topic orders --topic payments", null),
            ("--topic orders --rename orders=orders-before", null),
            ("--rename _connect-offsets=connect-offsets", null),
            ("--exclude exported", null),
            ("--topic exported", null),
            ("--topic _connect-* --topic orders", WithoutTopic),
            ("--exclude payments", WithoutTopic),
            ("--rename payments=payments-before", WithoutTopic),
            ("--topic orders", WithoutOffsets),
            ("--exclude payments --exclude _connect-offsets", WithoutOffsets),
        ];

        foreach (var (options, warning) in cases)
        {
            var errors = (await RestoreAsync($"--dry-run {options}")).Errors;
            var isRight = warning is null ? !errors.Contains("source connector") : errors.Contains(warning);
            Assert.True(isRight, $"{options}: {errors}");
        }
    }

    [Fact]
    public async Task A_full_restore_warns_if_the_backup_has_omitted_a_topic()
    {
        await BackUpConnectorsAsync("--exclude payments");

        Assert.Contains("without its topics deleted, payments.", (await RestoreAsync("--dry-run")).Errors);
    }

    [Fact]
    public async Task A_missing_file_of_the_status_topic_does_not_stop_the_restore_of_another_topic()
    {
        await BackUpConnectorsAsync();
        File.Delete(RecordFiles.Single(file => file.Contains("_connect-status")));

        var result = await RestoreAsync("--dry-run --topic orders");

        Assert.Contains("cannot check whether source connectors skip or repeat records", result.Errors);
    }

    // The source connector shop writes orders and payments, and the sink connector export reads exported.
    private async Task BackUpConnectorsAsync(string options = "")
    {
        await using var source = await StartAsync();
        foreach (var topic in (string[])["orders", "payments", "exported", "_connect-offsets", "_connect-status"])
            await source.CreateTopicAsync(topic);
        await source.SendAsync(
            Record("_connect-offsets", 0, """{"lsn":1}""", key: """["shop",{"server":"shop"}]"""),
            Record("_connect-offsets", 0, "{}", key: "not JSON"),
            Record("_connect-status", 0, "{}", key: "status-topic-orders:connector-shop"),
            Record("_connect-status", 0, "{}", key: "status-topic-payments:connector-shop"),
            Record("_connect-status", 0, "{}", key: "status-topic-deleted:connector-shop"),
            Record("_connect-status", 0, "{}", key: "status-topic-exported:connector-export"));
        await SucceedAsync($"backup create {Folder} -b {source.Servers} {options}");
    }
}
