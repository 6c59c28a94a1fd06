using Platform.Compatibility.Differential;

namespace Platform.Compatibility;

/// <summary>Apache Kafka's TopicCommand deletes a topic that its Java clients are using.</summary>
[Trait("Suite", "Slow")]
public sealed class UndeleteTests
{
    [Fact, Requires(Need.ApacheKafka)]
    public async Task Java_consumer_groups_continue_without_a_gap_after_an_undelete()
    {
        using var data = new TemporaryDirectory();
        // Otherwise the clients would create the topic again at once.
        await using var platform = new BrokerProcess($"log.dirs={data.Path}", "auto.create.topics.enable=false");
        await platform.StartAsync();
        await RunAsync(platform, "topics", "create", "orders", "--partitions", "3");
        using var program = await JavaProgram.CompileAsync("undelete");
        await using var clients = program.Start("ContinuousGroups", platform.BootstrapServers, "orders");
        Assert.Equal("running", await clients.ReadLineAsync());

        await JavaTool.RunAsync("TopicCommand", null, "--bootstrap-server", platform.BootstrapServers, "--delete", "--topic", "orders");
        // Without an assignment, a consumer forgets its positions and depends on the group's committed offsets.
        Assert.Equal("unassigned", await clients.ReadLineAsync());
        await RunAsync(platform, "topics", "undelete", "orders");
        await clients.Input.WriteLineAsync("finish");

        Assert.Equal("classic missed 0", await clients.ReadLineAsync());
        Assert.Equal("consumer missed 0", await clients.ReadLineAsync());
        Assert.Null(await clients.ReadLineAsync());
    }

    private static Task RunAsync(BrokerProcess platform, params string[] arguments) =>
        TestCommand.Platform([.. arguments, "--bootstrap-server", platform.BootstrapServers]).SucceedAsync();
}
