using Parquet.Serialization;
using Platform.Client.Producing;
using Platform.Testing.S3;
using Platform.Testing.Servers;

namespace Platform.Connect.Tests;

/// <summary>Each case fails a sink, follows the advice in its trace, and compares the data.</summary>
[Trait("Suite", "Slow")]
public sealed partial class SinkRemedyTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private const string Formats = "io.confluent.connect.s3.format.";
    private const string Compact = "{\"v\":1}\n";
    private const string PlainJson = "value.converter=JsonConverter value.converter.schemas.enable=false";
    private const string Rename = "transforms=r transforms.r.type=ReplaceField$Value transforms.r.renames=";

    private const string Timestamp = "transforms=t transforms.t.type=TimestampConverter$Value transforms.t.field=v "
        + "transforms.t.target.type=Timestamp";

    private const string Day = "transforms=t transforms.t.type=TimestampConverter$Value transforms.t.field=v "
        + "transforms.t.target.type=Date transforms.t.format=yyyy-MM-dd'T'HH:mm:ss";

    // The columns, the value, the advice, the remedy as SQL or as configs, and the resulting row.
    private static readonly (string Columns, string Value, string Advice, string Sql, string Configs, string Row)[]
        Jdbc =
    [
        ("", "{'v':1}", "Create it", "create table items (v int)", "", "1"),
        ("", Envelope("{'field':'v','type':'int32'}", "'v':1"), "set auto.create=true", "", "auto.create=true", "1"),
        ("v int, w int not null", Envelope("{'field':'v','type':'int32'}", "'v':1"), "Give it a default",
            "alter table items alter w set default 2", "", "1|2"),
        ("v numeric(4, 1)", "{'v':1.25}", "Widen the column",
            "alter table items alter v type numeric(5, 2)", "", "1.25"),
        ("v timestamp(0)", "{'v':'2024-01-01T00:00:00.5'}", "Raise the precision",
            "alter table items alter v type timestamp(3)", "", "2024-01-01 00:00:00.5"),
        ("v timestamp", "{'v':1000}", "TimestampConverter", "", Timestamp, "1970-01-01 00:00:01"),
        ("v date", "{'v':'2024-01-01T10:00:00'}", "It has a time of day", "", Day, "2024-01-01"),
        ("w int not null", Envelope("{'field':'v','type':'int32'}", "'v':1"), "ReplaceField", "", Rename + "v:w", "1"),
        ("v int", "7", "HoistField", "", "transforms=h transforms.h.type=HoistField$Value transforms.h.field=v", "7"),
        ("v int, w int", "{'v':1,'V':2}", "Rename one with the ReplaceField", "", Rename + "V:w", "1|2"),
        ("v numeric(20, 2)", "{'op':'c','source':{},'after':{'v':'1234'}}", "schemaless.decimal.handling.mode=string",
            "", "schemaless.decimal.handling.mode=string", "1234.00"),
    ];

    // The configs, the advice, the remedy, and the resulting object for the value {"v": 1}.
    private static readonly (string Configs, string Advice, string Remedy, string Content)[] S3 =
    [
        ($"format.class={Formats}avro.AvroFormat", "Use JsonFormat", $"format.class={Formats}json.JsonFormat", Compact),
        ($"format.class={Formats}bytearray.ByteArrayFormat", "Use ByteArrayConverter",
            "value.converter=ByteArrayConverter", "{\"v\": 1}\n"),
        ("store.kafka.keys=true", "store.kafka.keys=false", "store.kafka.keys=false", Compact),
        ("partitioner.class=io.confluent.connect.storage.partitioner.DailyPartitioner timestamp.extractor=RecordField",
            "Check timestamp.field", "timestamp.field=v", Compact),
    ];

    // The record, the advice, the transformation that follows it, and the resulting row.
    private static readonly (string Value, string Advice, string Remedy, string Row)[] Parquet =
    [
        ("{'schema':{'type':'int32'},'payload':1}",
            "Use HoistField", "type=HoistField$Value transforms.t.field=v", "1"),
        (Envelope("{'field':'v','type':'int32'},{'field':'e','type':'struct','fields':[]}", "'v':1,'e':{}"),
            "Remove it with ReplaceField", "type=ReplaceField$Value transforms.t.exclude=e", "1"),
        (Envelope("{'field':'v','type':'bytes','name':'org.apache.kafka.connect.data.Decimal','version':1,"
            + "'parameters':{'scale':'40'}}", "'v':'AQ=='"),
            "Use Cast", "type=Cast$Value transforms.t.spec=v:string", "1E-40"),
    ];

    [Fact, Requires(Need.Databases)]
    public async Task The_remedies_of_the_JDBC_sink_write_the_record_once()
    {
        await using var postgres = await PostgresServer.StartAsync();
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        foreach (var (columns, value, advice, sql, configs, row) in Jdbc)
        {
            var database = await postgres.CreateDatabaseAsync(columns == "" ? "" : $"create table items ({columns})");
            var config = JdbcSink(postgres, postgres.JdbcUrl(database))
                .With([new("value.converter.schemas.enable", $"{value.Contains("payload")}")]);

            await FollowAsync(worker, config, value.Replace('\'', '"'), advice, configs,
                () => postgres.RunAsync(database, sql));

            Assert.Equal([row], await postgres.RunAsync(database, "select * from items"));
        }
    }

    [Fact, Requires(Need.Databases)]
    public async Task A_field_whose_column_name_PostgreSQL_has_shortened_is_written_once_it_is_renamed()
    {
        var shortened = new string('v', 62);
        var field = shortened + "é";
        var value = Envelope($"{{'field':'{field}','type':'int32','optional':true}}", $"'{field}':1");
        await using var postgres = await PostgresServer.StartAsync();
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        foreach (var (sql, mode) in new[] { ("", "auto.create"), ("create table items (id int)", "auto.evolve") })
        {
            var database = await postgres.CreateDatabaseAsync(sql);
            var config = JdbcSink(postgres, postgres.JdbcUrl(database))
                .With(Parse($"{WithSchemas} {mode}=true errors.tolerance=all").Values);

            await FollowAsync(worker, config, RecordOf(value.Replace('\'', '"')),
                $"to {shortened}. Rename the field", $"{Rename}{field}:{shortened}");

            Assert.Equal(["1"], await postgres.RunAsync(database, $"select {shortened} from items"));
        }
    }

    [Fact, Requires(Need.S3)]
    public async Task The_remedies_of_the_S3_sink_archive_the_record_once()
    {
        await using var s3 = await S3Server.StartAsync();
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster());
        foreach (var (configs, advice, remedy, content) in S3)
        {
            var bucket = kafka.NewName("bucket");
            await s3.CreateBucketAsync(bucket);

            await FollowAsync(
                worker, S3Sink(s3, bucket, configs), "{\"v\": 1}", advice, remedy, () => Task.CompletedTask);

            var key = Assert.Single(await s3.KeysAsync(bucket));
            Assert.Equal(content, Encoding.UTF8.GetString(await s3.ReadAsync(bucket, key)));
        }
        foreach (var (value, advice, remedy, row) in Parquet)
        {
            var bucket = kafka.NewName("bucket");
            await s3.CreateBucketAsync(bucket);
            var config = S3Sink(
                s3, bucket, $"format.class={Formats}parquet.ParquetFormat value.converter.schemas.enable=true");

            await FollowAsync(worker, config, value.Replace('\'', '"'), advice, $"transforms=t transforms.t.{remedy}",
                () => Task.CompletedTask);

            using var file = new MemoryStream(await s3.ReadAsync(bucket, Assert.Single(await s3.KeysAsync(bucket))));
            var rows = (await ParquetSerializer.DeserializeUntypedAsync(file)).Data;
            Assert.Equal($"[v, {row}]", Assert.Single(Assert.Single(rows)).ToString());
        }
    }

    [Fact, Requires(Need.Databases)]
    public async Task The_remedy_for_an_unconfirmed_commit_repeats_neither_its_rows_nor_earlier_ones()
    {
        await using var server = await MariaDbServer.StartAsync();
        var database = await server.CreateDatabaseAsync("create table items (v int)");
        Task<string[]> RowsAsync() => server.RunAsync(database, "select v from items");
        await using var wire = new TroubledWire(server.Port);
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster(("offset.flush.interval.ms", "600000")));
        var name = kafka.NewName("remedy");
        await kafka.ProduceAsync(name, """{"v":1}""");
        var url = $"jdbc:mysql://127.0.0.1:{wire.Endpoint.Port}/{database}?useSSL=false";
        await worker.PutAsync(name, JdbcSink(server, url).With([new("topics", name)]));
        await Eventually.EqualAsync(["1"], RowsAsync);
        await kafka.ProduceAsync(name, """{"v":2}""");
        await Eventually.EqualAsync(["1", "2"], RowsAsync);

        wire.BreakOnceAt("COMMIT", reachesServer: true);
        await kafka.ProduceAsync(name, """{"v":3}""");

        var trace = (string?)(await worker.TasksAsync(name, "FAILED"))[0]!["trace"];
        Assert.Contains($"set the offsets of {name}-0 to 3.", trace);
        await worker.OffsetsAsync(name, """{"kafka_offset":2}""");
        await worker.SendAsync("PUT", $"/connectors/{name}/stop");
        await worker.TasksAsync(name);
        await worker.CallAsync("PATCH", $"/connectors/{name}/offsets", $$$"""
            {"offsets": [{"partition": {"kafka_topic": "{{{name}}}", "kafka_partition": 0},
              "offset": {"kafka_offset": 3}}]}
            """);
        await worker.SendAsync("PUT", $"/connectors/{name}/resume");
        await kafka.ProduceAsync(name, """{"v":4}""");
        await Eventually.EqualAsync(["1", "2", "3", "4"], RowsAsync);
    }

    [Theory]
    [InlineData(false)]
    [InlineData(true)]
    public async Task The_final_URL_of_a_redirect_gets_only_the_records_that_were_not_sent(bool isOnePut)
    {
        using var server = new RecordingServer();
        server.Respond = request => (request is { Path: "/old", Body: "b" } ? 308 : 200, "");
        await using var worker = await TestWorker.StartAsync(kafka.NewCluster(("offset.flush.interval.ms", "600000")));
        var name = kafka.NewName("remedy");
        Task PutAsync(string path) => worker.PutAsync(name, Parse(
            $"connector.class=io.confluent.connect.http.HttpSinkConnector topics={name} "
            + $"http.api.url={server.Url}{path} value.converter=StringConverter"));
        await kafka.ProduceAsync(name, "a");
        if (isOnePut)
            await kafka.ProduceAsync(name, "b");
        await PutAsync("/old");
        await Eventually.TrueAsync(() => server.Accepted.Count == 1);
        if (!isOnePut)
            await kafka.ProduceAsync(name, "b");
        Assert.Contains("Use the final URL", (string?)(await worker.TasksAsync(name, "FAILED"))[0]!["trace"]);

        await PutAsync("/new");

        await Eventually.TrueAsync(() => server.Accepted[^1].Body == "b");
        Assert.Equal(["POST /old a", "POST /new b"], server.Accepted.Select(request => request.ToString()));
    }

    private static string Envelope(string fields, string values) =>
        $"{{'schema':{{'type':'struct','fields':[{fields}]}},'payload':{{{values}}}}}";

    private static Config JdbcSink(DatabaseServer server, string url) =>
        Parse($"connector.class=JdbcSinkConnector table.name.format=items {PlainJson} connection.url={url} "
            + $"connection.user={server.User} connection.password={DatabaseServer.Password}");

    private static Config S3Sink(S3Server s3, string bucket, string configs) =>
        Parse($"connector.class=io.confluent.connect.s3.S3SinkConnector flush.size=1 {PlainJson} "
            + $"format.class={Formats}json.JsonFormat s3.bucket.name={bucket} store.url={s3.Endpoint} "
            + $"s3.region=us-east-1 aws.access.key.id={s3.AccessKeyId} aws.secret.access.key={s3.Secret}")
            .With(Parse(configs).Values);

    private static Config Parse(string configs) => new(PropertiesFile.Parse(configs.Replace(' ', '\n')));

    private static ProducerRecord RecordOf(string? value, string? key = null) => new(
        "", value is null ? null : Encoding.UTF8.GetBytes(value), key is null ? null : Encoding.UTF8.GetBytes(key));

    private Task FollowAsync(
        TestWorker worker, Config config, string value, string advice, string configs, Func<Task> repair) =>
        FollowAsync(worker, config, RecordOf(value), advice, configs, repair);

    private async Task FollowAsync(
        TestWorker worker, Config config, ProducerRecord record, string advice, string configs,
        Func<Task>? repair = null)
    {
        var name = kafka.NewName("remedy");
        config = config.With([new("topics", name)]);
        await kafka.ProduceAsync(record with { Topic = name });
        await worker.PutAsync(name, config);
        Assert.Contains(advice, (string?)(await worker.TasksAsync(name, "FAILED"))[0]!["trace"]);

        if (repair is not null)
            await repair();
        if (configs == "")
            await worker.CallAsync("POST", $"/connectors/{name}/tasks/0/restart");
        else
            await worker.PutAsync(name, config.With(Parse(configs).Values));

        await worker.OffsetsAsync(name, """{"kafka_offset":1}""");
    }
}
