using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Sharing;
using Platform.Cluster.Configuration;
using Platform.Hosting;
using Platform.Operations.Copying;
using Platform.Protocol;
using Platform.Protocol.Records;
using Platform.Tests.Backups;
using Platform.Tests.Cli;
using Platform.Tests.Recovery;
using Platform.Tests.Runbook;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Links;

/// <summary>
/// Links on real workers: the commands of docs/operations/cluster-link.md, and Apache Kafka as the source.
/// </summary>
[Trait("Suite", "Slow")]
public sealed class GuideTests(CliCluster cli) : IClassFixture<CliCluster>
{
    [Fact]
    public async Task The_commands_of_the_guide_move_a_topic_and_take_it_back()
    {
        await using var first = await StartSiteAsync("first");
        await using var second = await StartSiteAsync("second");
        await SucceedAsync("topics create orders --profile first");
        await SucceedAsync("produce orders --profile first --file", cli.Write("a\nb\n"));
        await SucceedAsync("schemas register orders-value --profile first", cli.Write("\"string\"", ".avsc"));
        await SucceedAsync("users set app --profile first --password-file", cli.Write("secret"));
        var blocks = RunbookPage.BlocksOf(Manual.Read("cluster-link.md"));
        Assert.Equal(7, blocks.Length);

        await SucceedAsync("topics create docker-connect-configs --profile first");
        var check = await RunBlockAsync(blocks[0]);
        Assert.Contains("Create these SCRAM users in the target: app", check);
        Assert.Contains("would copy 1 topic", check);
        await RunBlockAsync(blocks[1]);
        await Eventually.TrueAsync(
            async () => (await RunAsync("links describe move --profile second")).Output.Contains("ACTIVE"));
        await Eventually.AssertAsync(async () => Assert.Contains(
            "Schemas that the source received after",
            await SucceedAsync("links failover move --dry-run --profile second")));
        foreach (var block in blocks[2..5])
            await RunBlockAsync(block);
        await SucceedAsync("produce orders --profile second --file", cli.Write("c\n"));
        await SucceedAsync("schemas register later-value --profile second", cli.Write("\"long\"", ".avsc"));
        await RunBlockAsync(blocks[5]);

        Assert.Equal(["a", "b", "c"], await TestNodes.ReadAsync(first.BootstrapServers, "orders", 3));
        Assert.Contains("orders-value", await SucceedAsync("schemas list --profile second"));
        await Eventually.AssertAsync(
            async () => Assert.Contains("later-value", await SucceedAsync("schemas list --profile first")));

        async Task<string> RunBlockAsync(string block)
        {
            string[] variables =
                [$"SOURCE={first.BootstrapServers}", $"SOURCE_REGISTRY={first.Api.Registry}",
                    $"SECOND={second.BootstrapServers}", $"SECOND_REGISTRY={second.Api.Registry}"];
            await SucceedAsync("profiles use second");
            try
            {
                return await (TestCommand.Bash(block) with { Variables = [$"{ConfigHome}={cli.Folder}", .. variables] })
                    .SucceedAsync();
            }
            finally
            {
                await SucceedAsync("profiles use test");
            }
        }
    }

    [Fact]
    public async Task A_link_to_the_cluster_itself_is_rejected_without_showing_its_password()
    {
        var properties = cli.Write("sasl.username=app\nsasl.password=sesame\n");

        var result = await RunAsync($"links create loop --source {cli.Servers} --source-config {properties}");

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("The source is the worker's own cluster", result.Errors);
        Assert.DoesNotContain("sesame", result.Output + result.Errors);
    }

    [Fact]
    public async Task A_new_link_to_an_unreachable_source_is_rejected()
    {
        var result = await RunAsync($"links create typo --source 127.0.0.1:{Ports.Free(1)[0]}");

        Assert.Equal(2, result.ExitCode);
        Assert.Contains("The worker cannot connect to the source", result.Errors);
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task A_java_group_continues_at_its_next_record_after_a_move_from_apache_kafka()
    {
        var topic = cli.NewName();
        await using var kafka = new KafkaProcess(Implementation.ApacheKafka);
        await kafka.StartAsync();
        var client = new ClientOptions { BootstrapServers = kafka.BootstrapServers };
        await using var admin = new AdminClient(client);
        await admin.CreateTopicsAsync([new NewTopic(topic, 1, 1)]).ThrowIfAnyFailed();
        await SucceedAsync($"links create {topic} --source {kafka.BootstrapServers}");
        await using var producer = new KafkaProducer(
            ProducerOptions.From(client) with { TransactionalId = topic, CompressionType = CompressionType.Lz4 });
        await producer.InitTransactionsAsync();
        foreach (var value in new[] { "read", "aborted", "next", "aborted", "last" })
        {
            producer.BeginTransaction();
            await producer.SendAsync(BackupCluster.Record(topic, 0, value));
            await (value == "aborted" ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
        }
        Assert.EndsWith("read\n", await ConsumeAsync(kafka.BootstrapServers, records: 1));
        await Eventually.TrueAsync(async () => (await RunAsync($"links describe {topic}")).Output.Contains("ACTIVE"));

        await SucceedAsync($"links promote {topic}");

        Assert.EndsWith("next\nlast\n", await ConsumeAsync(cli.Servers, records: 2));
        var ends = await cli.Admin.ListOffsetsAsync([new TopicPartition(topic, 0)], OffsetSpec.Latest);
        Assert.Equal(10, ends.Single().Value.Offset);
        await SucceedAsync($"links delete {topic}");

        Task<string> ConsumeAsync(string servers, int records) => JavaTool.Java(
            "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", servers, "--topic", topic,
            "--group", topic,
            "--from-beginning", "--isolation-level", "read_committed", "--max-messages", $"{records}").SucceedAsync();
    }

    [Fact, Requires(Need.ApacheKafka)]
    public async Task A_share_group_of_apache_kafka_does_not_receive_its_acknowledged_records_again()
    {
        var partition = new TopicPartition(cli.NewName(), 0);
        var name = partition.Topic;
        await using var kafka = new KafkaProcess(Implementation.ApacheKafka);
        await kafka.StartAsync();
        var client = new ClientOptions { BootstrapServers = kafka.BootstrapServers };
        await using var admin = new AdminClient(client);
        await admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]).ThrowIfAnyFailed();
        await SucceedAsync($"produce {name} -b {kafka.BootstrapServers} --file", cli.Write("a\nb\nc\n"));
        await admin.IncrementalAlterConfigsAsync(new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [new(ConfigResourceType.Group, name)] = [AlterConfig.Set("share.auto.offset.reset", "earliest")],
        }).ThrowIfAnyFailed();
        await using (var consumer = new KafkaShareConsumer(ConsumerOptions.From(client) with { GroupId = name }))
        {
            consumer.Subscribe([name]);
            var received = 0;
            await Eventually.TrueAsync(
                async () => (received += (await consumer.PollAsync(TimeSpan.FromSeconds(1))).Count) == 3);
            await consumer.CommitAsync();
        }
        await SucceedAsync($"links create {name} --source {kafka.BootstrapServers}");
        await Eventually.TrueAsync(async () => (await RunAsync($"links describe {name}")).Output.Contains("ACTIVE"));

        await SucceedAsync($"links promote {name}");

        Assert.Equal(3, (await cli.Admin.ShareStartOffsetsAsync(name, default))[partition].Offset);
        await SucceedAsync($"links delete {name}");
    }

    private async Task<DevHost> StartSiteAsync(string profile)
    {
        var ports = new Dictionary<string, string>
        {
            ["registry.port"] = "0",
            ["rest.port"] = "0",
            ["dashboard.port"] = "0",
        };
        var http = ProcessConfig.Parse(HttpConfigs.Group, "", ports);
        var site = await DevHost.StartAsync(
            new DevOptions(Path.Combine(cli.Folder, profile), 1, 0, http) { ConnectPort = 0, SqlPort = 0 }, default);
        var services = $"--schema-registry {site.Api.Registry} --connect {site.Connect}";
        await SucceedAsync($"profiles set {profile} -b {site.BootstrapServers} {services}");
        return site;
    }
}
