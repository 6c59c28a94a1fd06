using System.Text;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Protocol.Records;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>Where `consume` starts and ends, and what it prints.</summary>
[Collection(nameof(CliCluster))]
public sealed class ConsumeTests(CliCluster cluster)
{
    private const long Time = 1_769_940_000_000;

    [Fact]
    public async Task To_end_ends_on_an_empty_topic_and_on_one_whose_records_are_deleted()
    {
        var topic = await cluster.TopicAsync(partitions: 2);
        Assert.Equal("", (await cluster.ConsumeAsync(topic)).Output);

        await cluster.SendAsync(Record(topic, "a"));
        await cluster.Admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(topic, 0)] = 1 });

        Assert.Equal("", (await cluster.ConsumeAsync(topic)).Output);
        Assert.Equal("", (await cluster.ConsumeAsync($"{topic} --last 3")).Output);
        Assert.Contains("starting at the log start offset, 1", (await cluster.ConsumeAsync($"{topic} -p 0 -o 0")).Errors);
    }

    [Fact]
    public async Task To_end_and_last_count_committed_records_only()
    {
        var topic = await cluster.TopicAsync();
        await using var producer = cluster.Producer(transactionalId: topic);
        await producer.InitTransactionsAsync();
        foreach (var value in (string[])["a", "b", "c", "aborted"])
        {
            producer.BeginTransaction();
            await producer.SendAsync(Record(topic, value));
            await (value == "aborted" ? producer.AbortTransactionAsync() : producer.CommitTransactionAsync());
        }
        Assert.Equal("a\nb\nc\n", (await cluster.ConsumeAsync(topic)).Output);
        Assert.Equal("b\nc\n", (await cluster.ConsumeAsync($"{topic} --last 2")).Output);

        producer.BeginTransaction();
        await producer.SendAsync(Record(topic, "open"));

        var blocked = await cluster.ConsumeAsync(topic);
        Assert.Equal("a\nb\nc\n", blocked.Output);
        Assert.Contains($"open transaction in {topic}-0", blocked.Errors);
        Assert.Equal("a\nb\nc\naborted\nopen\n", (await cluster.ConsumeAsync($"{topic} --isolation-level read_uncommitted")).Output);
        await producer.AbortTransactionAsync();
    }

    [Fact, Trait("Suite", "Slow")]
    public async Task To_end_and_last_work_on_a_compacted_topic()
    {
        await SucceedAsync("configs alter --broker default --set log.cleaner.backoff.ms=100");
        var topic = await cluster.TopicAsync(1, "cleanup.policy=compact", "segment.ms=1", "min.cleanable.dirty.ratio=0");
        string[] keys = ["a", "b", "b", "b", "b", "b", "c"];
        await cluster.SendAsync([.. keys.Select((key, index) => Record(topic, $"{index}", index) with { Key = Encoding.UTF8.GetBytes(key) })]);

        await Eventually.TrueAsync(async () => (await cluster.ConsumeAsync(topic)).Output == "0\n5\n6\n");

        Assert.Equal("0\n5\n6\n", (await cluster.ConsumeAsync($"{topic} --last 3")).Output);
        Assert.Equal("5\n6\n", (await cluster.ConsumeAsync($"{topic} -o -3")).Output);
    }

    [Theory]
    [InlineData("--last 3", "c d e")]
    [InlineData("--last 0", "")]
    [InlineData("--last 9", "a b c d e")]
    [InlineData("--last 1 -p 1", "c")]
    [InlineData("-o -1", "c e")]
    [InlineData("-p 0 -o 1", "d e")]
    [InlineData("-p 0 -o 3", "")]
    [InlineData("-p 0 -n 1", "a")]
    [InlineData("--from-time 2026-02-01T10:00:03Z", "d e")]
    [InlineData("--from-time 1769940002000", "c d e")]
    [InlineData("--from-time 2026-02-02", "")]
    public async Task The_start_is_selected_across_partitions(string options, string expected)
    {
        var topic = await cluster.TopicAsync(partitions: 2);
        await cluster.SendAsync(Record(topic, "a"), Record(topic, "b", 1, 1), Record(topic, "c", 2, 1), Record(topic, "d", 3), Record(topic, "e", 4));

        var values = (await cluster.ConsumeAsync($"{topic} {options}")).Output.Split('\n', StringSplitOptions.RemoveEmptyEntries);

        Assert.Equal(expected, string.Join(' ', values.Order()));
    }

    [Theory, Trait("Suite", "Slow")]
    [InlineData("classic")]
    [InlineData("consumer")]
    public async Task A_group_reads_to_the_end_and_continues_there(string protocol)
    {
        var topic = await cluster.TopicAsync(partitions: 2);
        var arguments = $"{topic} --group {topic} --group-protocol {protocol}";
        await cluster.SendAsync(Record(topic, "a"));
        Assert.Equal("a\n", (await cluster.ConsumeAsync(arguments)).Output);
        Assert.Equal("", (await cluster.ConsumeAsync(arguments)).Output);

        await cluster.SendAsync(Record(topic, "b"));

        Assert.Equal("b\n", (await cluster.ConsumeAsync(arguments)).Output);
    }

    [Fact]
    public async Task Templates_and_JSON_show_the_whole_record()
    {
        var topic = await cluster.TopicAsync();
        RecordHeader[] headers = [new("trace", "abc"u8.ToArray()), new("none", (byte[]?)null)];
        await cluster.SendAsync(Record(topic, "é") with { Headers = headers });

        var text = await cluster.ConsumeAsync(topic, "-f", @"%t %p %o %T %d [%k] %K\t%s %v %S %h 100%%\n");
        var json = await cluster.ConsumeAsync($"{topic} --json");

        Assert.Equal($"{topic} 0 0 {Time} 2026-02-01T10:00:00Z [] -1\té é 2 trace=abc,none=NULL 100%\n", text.Output);
        Assert.Equal(
            $$"""{"topic":"{{topic}}","partition":0,"offset":0,"timestamp":{{Time}},"key":null,"value":"é","timestampType":"CreateTime","headers":"""
            + """[{"name":"trace","value":"abc"},{"name":"none","value":null}]}""" + "\n", json.Output);
    }

    [Theory]
    [InlineData("-p 0 -o 5", "log end offset is 0")]
    [InlineData("-p 0 -o 1769940000000", "Use --from-time")]
    [InlineData("--from-time 01.02.2026", "ISO 8601")]
    [InlineData("--last 100001", "0 to 100000")]
    [InlineData("--last 1 --group g", "--last cannot be combined with --group")]
    [InlineData("-f %x", "unknown placeholder '%x'")]
    [InlineData("-f 5%", "unknown placeholder '%'")]
    [InlineData("-f %s --json", "remove --json")]
    public async Task Wrong_options_end_with_a_message_instead_of_waiting(string options, string expected)
    {
        var result = await RunAsync($"consume {await cluster.TopicAsync()} {options}");

        Assert.Equal(2, result.ExitCode);
        Assert.Contains(expected, result.Errors);
    }

    [Theory]
    [InlineData("1769940000000", "Reset to the time 2026-02-01T10:00:00Z")]
    [InlineData("1769940000", "Reset to the time 2026-02-01T10:00:00Z")]
    [InlineData("01.02.2026", "ISO 8601")]
    public async Task Reset_offsets_rejects_a_time_that_it_would_misread(string to, string expected)
    {
        var result = await RunAsync($"groups reset-offsets {cluster.NewName()} --topic {await cluster.TopicAsync()} --to {to}");

        Assert.Equal(2, result.ExitCode);
        Assert.Contains(expected, result.Errors);
    }

    [Theory]
    [InlineData("2026-02-01T10:00:01Z", 1, false)]
    [InlineData("1", 1, false)]
    [InlineData("9999999999", 2, true)]
    public async Task Reset_offsets_takes_times_and_offsets(string to, long expected, bool warns)
    {
        var topic = await cluster.TopicAsync();
        await cluster.SendAsync(Record(topic, "a"), Record(topic, "b", 1));

        var result = await RunAsync($"groups reset-offsets {topic} --topic {topic} --to {to} --dry-run --json");

        Assert.Contains($"\"offset\":{expected}}}", result.Output);
        Assert.Equal(warns, result.Errors.Contains("beyond the log end offset", StringComparison.Ordinal));
    }

    [Fact]
    public async Task Altering_the_broker_defaults_names_them() =>
        Assert.Equal("altered Broker 'default'", (await SucceedAsync("configs alter --broker default --set log.cleaner.backoff.ms=100")).Trim());

    private static ProducerRecord Record(string topic, string value, int second = 0, int partition = 0) =>
        new(topic, Encoding.UTF8.GetBytes(value)) { Timestamp = Time + (second * 1_000), Partition = partition };
}
