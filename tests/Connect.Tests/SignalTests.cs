using System.Text;
using Platform.Client.Producing;
using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

/// <summary>Change capture through a worker: signals from the CLI and the topic, and the task's status.</summary>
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
        var config = Capture(postgres);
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

    [Fact, Requires(Need.Bash, Need.Databases)]
    public async Task The_status_shows_the_problems_that_do_not_stop_a_task()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await postgres.RunAsync("", "create table items (id int primary key, price numeric(5, 2))");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        await worker.PutAsync("sale", Capture(postgres, ("topic.prefix", "sale"), ("signal.enabled.channels", "kafka"),
            ("signal.poll.interval.ms", "100"), ("event.processing.failure.handling.mode", "skip")));
        async Task<string> StatusAsync(string member) => $"{(await worker.TasksAsync("sale", "RUNNING"))[0]![member]}";
        await Eventually.AssertAsync(async () => Assert.Contains("sale-signal", await StatusAsync("warning")));
        await kafka.Admin.CreateTopicsAsync([new NewTopic("sale-signal", 1)]);

        await postgres.RunAsync("", "insert into items values (0, 'NaN')");
        await RunAsync(worker, "snapshot sale --where 1/id=1");

        await Eventually.EqualAsync("1", () => StatusAsync("skipped_records"));
        await Eventually.AssertAsync(async () => Assert.Contains("division by zero", await StatusAsync("warning")));
        Assert.Contains("snapshot of public.items failed", await RunAsync(worker, "describe sale"));
        Assert.Contains("sale reports a problem", await RunAsync(worker, "list"));
        await using var producer = new KafkaProducer(new() { BootstrapServers = kafka.BootstrapServers });
        await producer.SendAsync(new ProducerRecord("sale-signal", Encoding.UTF8.GetBytes(Signal(id: 1))));
        await Eventually.AssertAsync(async () =>
            Assert.Contains("has no key. Use the key sale", await StatusAsync("warning")));
        await RunAsync(worker, "snapshot sale --stop");
        await Eventually.EqualAsync("", () => StatusAsync("warning"));

        // The warning has advised the topic prefix as the key.
        await postgres.RunAsync("", "insert into items values (1, 1)");
        await producer.SendAsync(
            new ProducerRecord("sale-signal", Encoding.UTF8.GetBytes(Signal(id: 1)), "sale"u8.ToArray()));
        await Eventually.AssertAsync(async () => Assert.Single(
            await kafka.ReadAllAsync("sale.public.items"), record => record.Value!.Contains("\"op\":\"r\"")));
    }

    [Fact, Requires(Need.Databases)]
    public async Task A_delete_without_its_key_is_an_error_only_if_no_transformation_drops_it()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await postgres.RunAsync("",
            "create table outbox (id int primary key, aggregatetype text, aggregateid text not null, payload text)");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        var key = ("message.key.columns", "public.outbox:aggregateid");
        await worker.PutAsync("plain", Capture(postgres, key));
        await worker.PutAsync("routed", Capture(postgres, key, ("slot.name", "routed"), ("transforms", "outbox"),
            ("transforms.outbox.type", "io.debezium.transforms.outbox.EventRouter")));
        await worker.TasksAsync("plain", "RUNNING");
        await worker.TasksAsync("routed", "RUNNING");

        await postgres.RunAsync("", """
            insert into outbox values (1, 'order', 'a', ''); delete from outbox;
            insert into outbox values (2, 'order', 'b', '')
            """);

        Assert.Contains("replica identity", $"{await worker.TasksAsync("plain", "FAILED")}");
        await Eventually.AssertAsync(async () =>
            Assert.Equal(["a", "b"], (await kafka.ReadAllAsync("outbox.event.order")).Select(record => record.Key)));
    }

    [Fact, Requires(Need.Bash, Need.Databases)]
    public async Task A_snapshot_request_that_omits_a_table_exits_with_an_error()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await postgres.RunAsync("",
            "create table items (id int primary key); create table heap (id int); insert into items values (1)");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        await worker.PutAsync("part", Capture(postgres, ("topic.prefix", "part")));

        var output = await RunAsync(worker, "snapshot part");

        Assert.Matches("(?s)snapshot of public.items.*omits public.heap.*exit code 1", output);
        await Eventually.AssertAsync(async () =>
            Assert.Contains("specify the worker's cluster", await RunAsync(worker, "describe part")));
        Assert.DoesNotContain("unknown", await RunAsync(worker, $"describe part -b {kafka.BootstrapServers}"));
    }

    [Fact, Requires(Need.Databases)]
    public async Task A_JDBC_sink_accepts_digits_without_a_schema_only_from_a_source_with_decimal_strings()
    {
        await using var postgres = await PostgresServer.StartAsync();
        // In base64, the second number is 1234.
        await postgres.RunAsync("", """
            create table digits (n numeric(9)); insert into digits values (1234);
            create table encoded (n numeric(9)); insert into encoded values (-2658824);
            create table digits_copy (n numeric(9)); create table encoded_copy (n numeric(9))
            """);
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        var schemaless = ("value.converter.schemas.enable", "false");

        foreach (var (name, mode) in new[] { ("digits", "string"), ("encoded", "precise") })
        {
            await kafka.Admin.CreateTopicsAsync([new NewTopic($"{name}.public.{name}", 1)]);
            await worker.PutAsync(name, Capture(postgres, schemaless, ("topic.prefix", name), ("slot.name", name),
                ("publication.name", name), ("snapshot.mode", "initial"), ("table.include.list", $"public.{name}"),
                ("decimal.handling.mode", mode)));
            await worker.PutAsync($"{name}-copy", new Config(("connector.class", "JdbcSinkConnector"), schemaless,
                ("value.converter", "JsonConverter"), ("topics", $"{name}.public.{name}"),
                ("table.name.format", $"{name}_copy"), ("connection.url", postgres.JdbcUrl("postgres")),
                ("connection.user", postgres.User), ("connection.password", DatabaseServer.Password)));
        }

        await Eventually.EqualAsync(["1234"], () => postgres.RunAsync("", "table digits_copy"));
        Assert.Contains("base64", $"{await worker.TasksAsync("encoded-copy", "FAILED")}");
    }

    private static Config Capture(PostgresServer postgres, params (string, string)[] more) => new(
    [
        ("connector.class", "PostgresConnector"), ("topic.prefix", "shop"), ("snapshot.mode", "no_data"),
        ("database.hostname", "127.0.0.1"), ("database.port", $"{postgres.Port}"), ("database.dbname", "postgres"),
        ("database.user", postgres.User), ("database.password", DatabaseServer.Password),
        ("key.converter", "StringConverter"), ("value.converter", "JsonConverter"), .. more,
    ]);

    private static string Signal(int id) => $$$"""
        {"type": "execute-snapshot",
            "data": {"data-collections": ["public.items"], "additional-condition": "id={{{id}}}"}}
        """;

    private static Task<string> RunAsync(TestWorker worker, string command) =>
        TestCommand.Bash($"platform connectors {command} --connect {worker.Http.BaseAddress} 2>&1 || echo exit code $?")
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
