using Platform.Compatibility.Differential;

namespace Platform.Compatibility;

/// <summary>Apache Kafka's TopicCommand deletes a topic that its Java clients are using.</summary>
[Trait("Suite", "Slow")]
public sealed class UndeleteTests
{
    private static readonly TimeSpan Timeout = TimeSpan.FromMinutes(3);

    [JavaFact]
    public async Task Java_consumer_groups_continue_without_a_gap_after_an_undelete()
    {
        using var data = new TemporaryDirectory();
        // Otherwise the clients would create the topic again at once.
        await using var platform = new BrokerProcess($"log.dirs={data.Path}", "auto.create.topics.enable=false");
        await platform.StartAsync();
        await RunAsync(platform, "topics", "create", "orders", "--partitions", "3");
        using var program = await JavaProgram.CompileAsync("undelete");
        using var clients = program.Start("ContinuousGroups", platform.BootstrapServers, "orders");
        using var timeout = new CancellationTokenSource(Timeout);
        try
        {
            Assert.Equal("running", await clients.StandardOutput.ReadLineAsync(timeout.Token));

            await JavaTool.RunAsync("TopicCommand", null, "--bootstrap-server", platform.BootstrapServers, "--delete", "--topic", "orders");
            // Without an assignment, a consumer forgets its positions and depends on the group's committed offsets.
            Assert.Equal("unassigned", await clients.StandardOutput.ReadLineAsync(timeout.Token));
            await RunAsync(platform, "topics", "undelete", "orders");
            await clients.StandardInput.WriteLineAsync("finish");
            await clients.StandardInput.FlushAsync(timeout.Token);

            Assert.Equal("classic missed 0\nconsumer missed 0\n", await clients.StandardOutput.ReadToEndAsync(timeout.Token));
        }
        finally
        {
            clients.Kill();
        }
    }

    private static async Task RunAsync(BrokerProcess platform, params string[] arguments)
    {
        var (exitCode, _, errors) = await ClientScript.PlatformAsync([.. arguments, "--bootstrap-server", platform.BootstrapServers]);
        Assert.True(exitCode == 0, errors);
    }
}
