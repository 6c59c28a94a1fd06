using System.Text.Json.Nodes;
using Platform.Client.Network;
using Platform.Protocol;
using Platform.Protocol.Messages;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Recovery;

/// <summary>`platform quorum recover` where the operator does not follow the runbook.</summary>
public sealed class QuorumRecoveryTests
{
    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    [Trait("Suite", "Slow")]
    public async Task A_recovery_from_an_outdated_log_supersedes_the_nodes_that_were_ahead(bool isStatic)
    {
        await using var nodes = new TestNodes("controller", "controller", "controller", "broker");
        var broker = nodes[4];
        // Each restart of the broker waits for its old session to expire.
        nodes.ExtraConfigs = "broker.session.timeout.ms=2500";
        await nodes.FormatAndStartAsync(isStatic);
        await nodes.CreateTopicAsync("orders", 4);
        await Eventually.TrueAsync(async () => await nodes.QuorumAsync() is var quorum
            && quorum.Voters.All(voter => voter.LogEndOffset >= quorum.HighWatermark));
        await nodes[1].StopAsync();

        // Node 1 misses a topic, a broker epoch, a leader epoch and a block of producer ids.
        await broker.StopAsync();
        await broker.StartAsync();
        await nodes.CreateTopicAsync("late", 4);
        await nodes.ProduceAsync("orders", "before");
        await nodes.ProduceAsync("late", "kept aside");
        var oldProducerId = await NewProducerIdAsync(nodes);
        await TestNodes.StopAsync(nodes[2], nodes[3]);
        if (isStatic)
            Array.ForEach([nodes[1], broker], node => node.Configure($"{TestNodes.StaticQuorum(nodes[1])}\n{nodes.ExtraConfigs}"));

        await SucceedAsync("quorum recover --execute -c", nodes[1].Properties);
        await nodes[1].StartAsync();

        var failure = await Assert.ThrowsAnyAsync<Exception>(() => broker.Host!.Failed.WaitAsync(TestNodes.Limit));
        Assert.Contains("recovered while this node was running", failure.ToString());
        await broker.StopAsync();
        await broker.StartAsync();
        Assert.True(await NewProducerIdAsync(nodes) > oldProducerId);
        await nodes.ProduceAsync("orders", "after");
        Assert.Equal(["before", "after"], await TestNodes.ReadAsync(nodes.Servers, "orders", 2));
        Assert.Equal(["orders"], (await nodes.AdminAsync(admin => admin.ListTopicsAsync())).Select(topic => topic.Name));
        Assert.Single(Directory.GetDirectories(broker.LogDirectory, "late-0.*-stray"));

        // Together they are a majority of the old voters.
        await TestNodes.StartAsync(nodes[2], nodes[3]);
        await nodes.UntilObserverAsync(nodes[2]);
        await nodes.UntilObserverAsync(nodes[3]);
        Assert.Equal(1, Assert.Single((await nodes.QuorumAsync()).Voters).Id);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_second_recovery_never_runs_next_to_the_first()
    {
        await using var nodes = new TestNodes(TestNode.Combined, "controller", "controller");
        await nodes.FormatAndStartAsync();
        await Eventually.TrueAsync(async () => await nodes.QuorumAsync() is var quorum
            && quorum.Voters.All(voter => voter.LogEndOffset >= quorum.HighWatermark));
        await TestNodes.StopAsync(nodes.All);
        await SucceedAsync("quorum recover --execute -c", nodes[1].Properties);
        await SucceedAsync("quorum recover --execute -c", nodes[2].Properties);
        await nodes[1].StartAsync();

        var rejected = await RunAsync("quorum recover --execute -c", nodes[3].Properties);
        var stopped = await Assert.ThrowsAnyAsync<Exception>(async () =>
        {
            await nodes[2].StartAsync();
            await nodes[2].Host!.Failed.WaitAsync(TestNodes.Limit);
        });
        await nodes[2].StopAsync();
        await SucceedAsync("quorum recover --as-observer --execute -c", nodes[2].Properties);
        var withoutLog = await RunAsync("quorum recover -c", nodes[2].Properties);
        await nodes[2].StartAsync();

        Assert.Contains($"the cluster has a quorum: {nodes[1].ControllerAddress} reports node 1", rejected.Errors);
        Assert.Contains("the quorum was recovered on two nodes", stopped.ToString());
        Assert.Matches(@"If --as-observer was a mistake, rename \S+Z-stray back to", withoutLog.Errors);
        await nodes.UntilObserverAsync(nodes[2]);
    }

    [Fact]
    [Trait("Suite", "Slow")]
    public async Task A_start_without_a_quorum_keeps_the_clean_shutdown_that_makes_the_survivor_eligible_to_lead()
    {
        await using var nodes = new TestNodes(TestNode.Combined, TestNode.Combined);
        var survivor = nodes[1];
        await nodes.FormatAndStartAsync();
        await nodes.CreateTopicAsync("orders", 2, 1);
        await nodes.ProduceAsync("orders", "kept");
        await TestNodes.StopAsync(nodes.All);
        await Assert.ThrowsAnyAsync<OperationCanceledException>(() => survivor.StartAsync(TimeSpan.FromSeconds(2)));

        await SucceedAsync("quorum recover --execute -c", survivor.Properties);
        await survivor.StartAsync();

        Assert.Equal(["kept"], await TestNodes.ReadAsync(survivor.BrokerAddress, "orders", 1));
    }

    [Fact]
    public async Task A_running_node_and_configs_that_do_not_fit_are_rejected_without_a_change()
    {
        await using var nodes = new TestNodes(TestNode.Combined);
        var node = nodes[1];
        await nodes.FormatAndStartAsync(isStatic: true);
        await AssertRejectedAsync("", "is in use");
        await AssertRejectedAsync("--execute", "is in use");
        await AssertRejectedAsync("--as-observer --execute", "is in use");
        await node.StopAsync();
        var files = FilesOf(node);

        await AssertRejectedAsync("--execute --override controller.quorum.voters=1@127.0.0.1:1,2@127.0.0.1:2", "lists other nodes than 1");
        await AssertRejectedAsync("--as-observer --execute", "would vote with an empty log");
        await AssertRejectedAsync("--execute --override node.id=2 --override controller.quorum.voters=2@127.0.0.1:2", "belongs to node 1");
        await AssertRejectedAsync("--execute --override", "has no metadata log", $"log.dirs={node.Folder}/none");
        await AssertRejectedAsync($"--execute --override process.roles=broker --override listeners=PLAINTEXT://{node.BrokerAddress} "
            + "--override controller.quorum.voters=2@127.0.0.1:2", "must be a controller");
        Assert.Contains("loses every metadata change after its last record", await SucceedAsync("quorum recover -c", node.Properties));
        Assert.Contains("Nothing was changed", await SucceedAsync("quorum recover --as-observer -c", node.Properties));

        Assert.Equal(files, FilesOf(node));

        async Task AssertRejectedAsync(string options, string reason, params string[] more)
        {
            var result = await RunAsync($"quorum recover {options}", [.. more, "-c", node.Properties]);
            Assert.Equal(1, result.ExitCode);
            Assert.Contains(reason, result.Errors);
        }
    }

    [Fact]
    public async Task A_corrupt_batch_is_reported_and_the_records_before_it_are_recovered()
    {
        await using var nodes = new TestNodes(TestNode.Combined);
        var node = nodes[1];
        await nodes.FormatAndStartAsync(isStatic: true);
        await nodes.CreateTopicAsync("orders", 1);
        await nodes.ProduceAsync("orders", "before");
        await nodes.CreateTopicAsync("corrupt", 1);
        await node.StopAsync();
        var segment = Assert.Single(Directory.GetFiles(Path.Combine(node.LogDirectory, "__cluster_metadata-0"), "*.log"));
        var bytes = await File.ReadAllBytesAsync(segment);
        bytes[bytes.AsSpan().IndexOf("corrupt"u8)] ^= 1;
        await File.WriteAllBytesAsync(segment, bytes);
        nodes.Configure(isStatic: false);

        var result = await RunAsync("quorum recover --execute --json -c", node.Properties);
        await node.StartAsync();

        Assert.Contains($"{segment.WithSlashes()} is corrupt or incomplete", result.Errors.WithSlashes());
        var copy = (string)JsonNode.Parse(result.Output)!["copy"]!;
        Assert.Equal(bytes, await File.ReadAllBytesAsync(Path.Combine(copy, Path.GetFileName(segment))));
        Assert.Equal(["before"], await TestNodes.ReadAsync(nodes.Servers, "orders", 1));
        Assert.Equal(node.DirectoryId, Assert.Single((await nodes.QuorumAsync()).Voters).DirectoryId);
    }

    private static List<string> FilesOf(TestNode node) =>
        [.. Directory.GetFiles(node.LogDirectory, "*", SearchOption.AllDirectories).Order().Select(path => $"{path} {new FileInfo(path).Length}")];

    private static Task<long> NewProducerIdAsync(TestNodes nodes) => nodes.AdminAsync(async admin =>
    {
        var response = new InitProducerIdResponse();
        await Eventually.TrueAsync(async () =>
        {
            response = await admin.Cluster.SendAsync(new InitProducerIdRequest { TransactionalId = null }, Destination.Any);
            return response.ErrorCode == ErrorCode.None;
        });
        return response.ProducerId;
    });
}
