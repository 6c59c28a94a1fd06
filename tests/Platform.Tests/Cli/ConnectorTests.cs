using System.Text.Json.Nodes;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>`platform connectors`, with the worker of `platform dev`.</summary>
public sealed class ConnectorTests(CliCluster cluster) : IClassFixture<CliCluster>
{
    [Fact]
    public async Task A_failed_sink_shows_its_cause_record_and_lag_and_continues_after_a_fix()
    {
        await SucceedAsync("topics create broken-lines");
        var input = Path.Combine(cluster.Folder, "broken-lines.txt");
        await File.WriteAllTextAsync(input, "{\"schema\":null,\"payload\":1}\nnot json\nmore\n");
        await SucceedAsync("produce broken-lines --file", input);
        await SucceedAsync("connectors create broken -s connector.class=FileStreamSink -s file=broken.txt -s topics=broken-lines -s db.password=sesame");
        await UntilAsync("connectors list", "FAILED");

        var report = await SucceedAsync("connectors describe broken");

        Assert.Contains("platform consume broken-lines -p 0 -o 1 -n 1", report);
        Assert.Matches(@"broken-lines +0 +2\s", report);
        Assert.Contains("db.password=[hidden]", report);
        Assert.Contains("Task 0 of connector broken has failed.", await SucceedAsync("doctor --seconds 0"));
        await SucceedAsync("connectors alter broken -s value.converter=StringConverter -s db.password=[hidden]");
        await UntilAsync("connectors offsets broken", "{\"kafka_offset\":3}");
        using var http = new HttpClient();
        Assert.Contains("sesame", await http.GetStringAsync($"{cluster.Connect}connectors/broken/config"));
        await SucceedAsync("connectors delete broken");
    }

    [Fact]
    public async Task Saved_offsets_can_be_restored_after_a_reset()
    {
        await File.WriteAllTextAsync(Path.Combine(cluster.Folder, "data", "connect", "files", "saved.txt"), "one\n");
        var definition = Path.Combine(cluster.Folder, "saved.properties");
        await File.WriteAllTextAsync(definition, "name=saved\nconnector.class=FileStreamSource\nfile=saved.txt\ntopic=saved-lines\n");
        await SucceedAsync("connectors create -f", definition);
        await UntilAsync("connectors offsets saved", "position");
        var saved = await SucceedAsync("connectors offsets saved --json");
        var backup = Path.Combine(cluster.Folder, "offsets.json");
        await File.WriteAllTextAsync(backup, saved);
        Assert.Contains("platform connectors stop saved", (await RunAsync("connectors reset-offsets saved")).Errors);

        await SucceedAsync("connectors stop saved");
        await SucceedAsync("connectors reset-offsets saved");
        Assert.Empty(JsonNode.Parse(await SucceedAsync("connectors offsets saved --json"))!["offsets"]!.AsArray());
        await SucceedAsync("connectors reset-offsets saved -f", backup);

        Assert.Equal(saved, await SucceedAsync("connectors offsets saved --json"));
    }

    [Theory]
    [InlineData("create a -s connector.class=FileStreamSource -s file=a -s tasks.max=0", 2, "tasks.max: Invalid value 0")]
    [InlineData("create a -s connector.class=FileStreamSource -s file=a -s topic=a -s task.max=2 --dry-run", 0, "Did you mean tasks.max?")]
    [InlineData("create a", 2, "connector.class is missing")]
    [InlineData("pause absent", 1, "Unknown connector absent")]
    [InlineData("list --connect localhost:8083", 2, "must be a URL such as")]
    public async Task A_mistake_names_its_cause(string command, int exitCode, string message)
    {
        var result = await RunAsync($"connectors {command}");

        Assert.Contains(message, result.Errors);
        Assert.Equal(exitCode, result.ExitCode);
    }

    private Task UntilAsync(string command, string text) =>
        Eventually.TrueAsync(async () => (await SucceedAsync(command)).Contains(text, StringComparison.Ordinal));
}
