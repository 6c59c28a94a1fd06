using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Tests.Cli;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Backups;

/// <summary>Apache Kafka as the source of a backup, and its consumer on a restored log.</summary>
[Trait("Suite", "Slow")]
public sealed class ApacheKafkaTests(CliFolder cli, ClusterPair clusters) : BackupTestBase(cli, clusters)
{
    [Fact, Requires(Need.ApacheKafka)]
    public async Task A_java_group_continues_in_platform_where_it_was_in_kafka()
    {
        await using (var kafka = new KafkaProcess(Implementation.ApacheKafka))
        {
            await kafka.StartAsync();
            var client = new ClientOptions { BootstrapServers = kafka.BootstrapServers };
            await using var admin = new AdminClient(client);
            await admin.CreateTopicsAsync([new NewTopic(Topic, 1, 1)]).ThrowIfAnyFailed();
            await using var producer = new KafkaProducer(ProducerOptions.From(client) with { TransactionalId = Topic });
            await producer.InitTransactionsAsync();
            foreach (var value in new[] { "read", "aborted", "next", "aborted", "last" })
            {
                producer.BeginTransaction();
                await producer.SendAsync(BackupCluster.Record(Topic, 0, value));
                await (value == "aborted" ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
                if (value == "next")
                    await SucceedAsync($"backup create {Folder} -b {kafka.BootstrapServers}");
            }
            await admin.AlterGroupOffsetsAsync(Topic, new Dictionary<TopicPartition, OffsetAndMetadata> { [new(Topic, 0)] = new(2, 0) }).ThrowIfAnyFailed();
            var second = await RunAsync($"backup create {Folder} -b {kafka.BootstrapServers}");
            var rejected = await RunAsync($"backup restore {Folder} --rename {Topic}=copy -b {kafka.BootstrapServers}");

            Assert.Equal((0, ""), (second.ExitCode, second.Errors));
            Assert.Contains("cannot restore records at their original offsets, because it runs Apache Kafka", rejected.Errors);
            Assert.Equal(Topic, Assert.Single(await admin.ListTopicsAsync()).Name);
        }

        await RestoreAsync();

        var output = await JavaTool.Java(
            "org.apache.kafka.tools.consumer.ConsoleConsumer", "--bootstrap-server", Target.Servers, "--topic", Topic, "--group", Topic,
            "--isolation-level", "read_committed", "--max-messages", "2").SucceedAsync();
        Assert.EndsWith("next\nlast\n", output);
        // The consumer may or may not have passed the last marker.
        Assert.InRange(Assert.Single(await Target.Admin.ListGroupOffsetsAsync(Topic)).Value.Offset, 9, 10);
    }
}
