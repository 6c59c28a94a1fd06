using System.Text;
using Platform.Client.Producing;
using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

/// <summary>Incremental snapshots through a worker: from the CLI, and from the signal topic.</summary>
[Trait("Suite", "Slow")]
public sealed class SignalTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private const string Topic = "shop.public.items";

    [Fact, Requires(Need.Bash, Need.Databases)]
    public async Task Each_signal_is_applied_once_across_restarts_and_offset_resets()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await postgres.RunAsync("",
            "create table items (id int primary key); insert into items values (1), (2), (3), (4)");
        await kafka.Admin.CreateTopicsAsync([new NewTopic(Topic, 1), new NewTopic("shop-signal", 2)]);
        await using var worker =
            await TestWorker.StartAsync(kafka.NewCluster(("exactly.once.source.support", "enabled")));
        var config = new Config(
            ("connector.class", "PostgresConnector"), ("topic.prefix", "shop"), ("snapshot.mode", "no_data"),
            ("database.hostname", "127.0.0.1"), ("database.port", $"{postgres.Port}"), ("database.dbname", "postgres"),
            ("database.user", postgres.User), ("database.password", DatabaseServer.Password),
            ("key.converter", "StringConverter"), ("value.converter", "JsonConverter"));
        await worker.PutAsync("shop", config);

        Assert.Contains("column \"typo\" does not exist", await RunAsync(worker, "snapshot shop --where typo=1"));
        Assert.Contains("snapshot of public.items", await RunAsync(worker, "snapshot shop --where id=1"));
        await ExpectAsync(1);

        var warnings =
            await RunAsync(worker, "alter shop -s signal.enabled.channels=kafka,jmx -s snapshot.max.threads=4");
        Assert.Contains("signal.enabled.channels supports only source and kafka", warnings);
        Assert.Contains("snapshot.max.threads is not supported and has no effect", warnings);
        await ProduceAsync("another-connector", id: 4);
        await ProduceAsync("shop", id: 2);
        await ExpectAsync(1, 2);

        await StopAsync(worker);
        await ProduceAsync("shop", id: 3);
        await worker.SendAsync("PUT", "/connectors/shop/resume");
        await ExpectAsync(1, 2, 3);

        await StopAsync(worker);
        await worker.PutAsync("shop", config);
        await worker.CallAsync("DELETE", "/connectors/shop/offsets");
        await worker.SendAsync("PUT", "/connectors/shop/resume");
        await worker.CallAsync("POST", "/connectors/shop/signals", Signal(id: 4));
        await ExpectAsync(1, 2, 3, 4);
    }

    private static string Signal(int id) => $$$"""
        {"type": "execute-snapshot",
            "data": {"data-collections": ["public.items"], "additional-condition": "id={{{id}}}"}}
        """;

    private static Task<string> RunAsync(TestWorker worker, string command) =>
        TestCommand.Bash($"platform connectors {command} --connect {worker.Http.BaseAddress} 2>&1 || true")
            .SucceedAsync();

    private static async Task StopAsync(TestWorker worker)
    {
        await worker.SendAsync("PUT", "/connectors/shop/stop");
        await worker.TasksAsync("shop");
        Assert.Equal(400, (await worker.SendAsync("POST", "/connectors/shop/signals", Signal(id: 1))).Status);
    }

    private async Task ProduceAsync(string key, int id)
    {
        await using var producer = new KafkaProducer(new() { BootstrapServers = kafka.BootstrapServers });
        var value = Encoding.UTF8.GetBytes(Signal(id));
        await producer.SendAsync(new ProducerRecord("shop-signal", value, Encoding.UTF8.GetBytes(key)));
    }

    private Task ExpectAsync(params int[] ids) => Eventually.AssertAsync(async () => Assert.Equal(
        ids.Select(id => $"Struct{{id={id}}}"), (await kafka.ReadAllAsync(Topic)).Select(record => record.Key)));
}
