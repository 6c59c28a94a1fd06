namespace Platform.ConfluentClient.Guide;

using System.Text;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Client.Serialization;
using Platform.Serialization.Registry;
using Platform.Serialization.Serializers;

/// <summary>Runs the samples of docs/guides/dotnet-client.md and docs/reference/serialization.md.</summary>
[Collection(PlatformCollection.Name)]
public sealed class GuideTests(PlatformFixture platform) : IDisposable
{
    private readonly CancellationTokenSource _stopping = new(PlatformFixture.Limit);

    private string Servers => platform.Process.BootstrapServers;

    private string RegistryUrl => platform.Process.Registry.ToString();

    public void Dispose() => _stopping.Dispose();

    [Theory]
    [InlineData("dotnet-client.md")]
    [InlineData("serialization.md")]
    public void Every_sample_of_a_page_is_in_the_samples_file_unchanged(string page)
    {
        var source = Trimmed(File.ReadLines(Path.Combine(Repository.Root, "tests", "Confluent", "PlatformClient", "GuideSamples.cs")));
        var blocks = Manual.Blocks(page, "csharp");

        Assert.NotEmpty(blocks);
        foreach (var lines in blocks.Select(block => block.Split('\n')))
        {
            var directives = lines.TakeWhile(line => line.StartsWith("using ", StringComparison.Ordinal) && !line.Contains('=')).ToList();
            Assert.All(directives, directive => Assert.Contains(Trimmed([directive]), source));
            Assert.Contains(Trimmed(lines.Skip(directives.Count)), source);
        }
    }

    [Fact]
    public Task A_record_is_produced_and_consumed() => AssertOutputAsync(samples => samples.ProduceAndConsumeAsync(), "/home 3");

    [Fact]
    public async Task An_invalid_record_is_skipped()
    {
        await platform.WriteAsync("json-orders", """{"id":1,"customer":"Ada","total":1}""", """{"id":2}""", """{"Id":3,"Customer":"Bo","Total":1}""");

        await AssertOutputAsync(samples => samples.SkipInvalidRecordsAsync(NewGroup()), "Ada", "skipping offset 1", "Bo");
    }

    [Fact]
    public Task An_object_is_written_as_avro_and_read_as_a_value() => AssertOutputAsync(samples => samples.UseAvroAsync(NewGroup()), "Ada");

    [Fact]
    public async Task The_protobuf_serde_reads_what_it_wrote()
    {
        using var registry = new SchemaRegistryClient(new SchemaRegistryOptions(RegistryUrl));
        var serde = GuideSamples.CreateProtobufSerde(registry);
        var context = new SerializationContext(platform.NewName("topic"), IsKey: false);
        var order = new Order(7, "Ada", 12.50m);

        Assert.Equal(order, await serde.DeserializeAsync(await serde.SerializeAsync(order, context, default), context, default));
    }

    [Fact]
    public void One_set_of_properties_configures_all_clients() =>
        Assert.Equal($"Zstd billing-1 {RegistryUrl} False", NewSamples(new(_ => { })).ReadProperties());

    [Fact]
    public async Task The_host_handles_an_order_and_sets_an_invalid_record_aside()
    {
        using var registry = new SchemaRegistryClient(new SchemaRegistryOptions(RegistryUrl));
        await platform.WriteAsync("orders", "not Avro");
        await using (var producer = new KafkaProducer<string, Order>(ProducerOptions.From(NewGroup()), null, RegistrySerdes.Avro<Order>(registry)))
            await producer.SendAsync(new("orders", "ada", new Order(7, "Ada", 12.5m)) { Partition = 0 });
        var folder = Directory.CreateTempSubdirectory("platform-guide-");
        await File.WriteAllTextAsync(Path.Combine(folder.FullName, "appsettings.json"), Manual.Blocks("dotnet-client.md", "json").Single());

        var host = NewSamples(new(_ => { })).RunHostAsync(
        [
            $"--contentRoot={folder.FullName}", $"--Kafka:BootstrapServers={Servers}", $"--Kafka:SchemaRegistry:Url={RegistryUrl}",
            "--Logging:LogLevel:Default=None", "--hostBuilder:reloadConfigOnChange=false",
        ]);
        var invoice = await FirstRecordAsync("invoices");
        await _stopping.CancelAsync();
        await host;
        folder.Delete(recursive: true);

        Assert.Equal("Invoice for order 7", invoice.Value);
        var deadLetter = await FirstRecordAsync("orders-failed");
        Assert.Equal("not Avro", deadLetter.Value);
        Assert.Contains("it has no schema id", Encoding.UTF8.GetString(deadLetter.Headers.ToArray()[^1].Value!.Value.Span));
        await using var member = new KafkaConsumer(NewGroup() with { GroupId = "invoicing" });
        Assert.Equal(2, Assert.Single(await member.CommittedAsync([new("orders", 0)])).Value.Offset);
    }

    [Fact]
    public async Task A_pattern_finds_the_record_that_the_partitioner_placed()
    {
        await using var admin = new AdminClient(NewGroup());
        await admin.CreateTopicsAsync([new NewTopic("alerts.eu", Partitions: 3)]);

        await AssertOutputAsync(samples => samples.UsePatternAndPartitionerAsync(NewGroup()), "alerts.eu-2", "disk full");
    }

    [Fact]
    public void The_codec_sample_prints_its_comment()
    {
        var console = new SampleConsole(_ => { });

        NewSamples(console).UseCodec();

        Assert.Equal(["7 12.50"], console.Lines);
    }

    private static string Trimmed(IEnumerable<string> lines) =>
        string.Concat(lines.Select(line => line.Trim()).Where(line => line.Length > 0).Select(line => $"\n{line}")) + "\n";

    private ConsumerOptions NewGroup() => new() { BootstrapServers = Servers, GroupId = platform.NewName("group"), AutoOffsetReset = AutoOffsetReset.Earliest };

    private GuideSamples NewSamples(SampleConsole console) => new(Servers, RegistryUrl, console, _stopping.Token);

    private async Task<ConsumeResult<string, string>> FirstRecordAsync(string topic)
    {
        using var timeout = new CancellationTokenSource(PlatformFixture.Limit);
        await using var consumer = new KafkaConsumer<string, string>(NewGroup());
        consumer.Subscribe([topic]);
        return await consumer.ConsumeAsync().FirstAsync(timeout.Token);
    }

    // A sample runs until it has printed the expected number of lines.
    private async Task AssertOutputAsync(Func<GuideSamples, Task> run, params string[] expected)
    {
        var console = new SampleConsole(lines =>
        {
            if (lines == expected.Length)
                _stopping.Cancel();
        });

        var error = await Record.ExceptionAsync(() => run(NewSamples(console)));

        Assert.True(error is null or OperationCanceledException, $"{error}");
        Assert.Equal(expected, console.Lines);
    }
}
