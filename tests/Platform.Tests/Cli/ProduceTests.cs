using System.Text;
using Platform.Client.Producing;
using Platform.Commands.Producing;
using Platform.Protocol.Records;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>`produce` with lines and JSON records.</summary>
[Collection(nameof(CliCluster))]
public sealed class ProduceTests(CliCluster cluster)
{
    [Fact]
    public async Task Saving_and_loading_copies_a_topic_exactly()
    {
        var source = await cluster.TopicAsync(partitions: 3);
        var target = await cluster.TopicAsync(partitions: 3);
        byte[] allBytes = [.. Enumerable.Range(0, 256).Select(value => (byte)value)];
        RecordHeader[] headers = [new("a", allBytes), new("a", "2"u8.ToArray()), new("a", (byte[]?)null), new("", Array.Empty<byte>())];
        ProducerRecord[] records =
        [
            new(source, allBytes, [0xFF, 0, 0xFE]) { Headers = headers, Timestamp = 1_769_940_000_123, Partition = 2 },
            new(source, null, "deleted"u8.ToArray()) { Timestamp = 5, Partition = 2 },
            new(source, Array.Empty<byte>(), Array.Empty<byte>()) { Timestamp = 0, Partition = 1 },
            new(source, (byte[]?)null) { Timestamp = -1, Partition = 1 },
            new(source, "\ufeff\"line\"\r\n\0\u2028😀 null"u8.ToArray(), """{"a": 1}"""u8.ToArray()),
        ];
        await cluster.SendAsync(records);

        var loaded = await cluster.ProduceAsync($"{target} --input-format json", (await cluster.ConsumeAsync($"{source} --json")).Output);

        Assert.Equal(new CommandResult(0, $"sent 5 records to {target}\n", ""), loaded);
        Assert.Equal(await cluster.StoredAsync(source, 3, records.Length), await cluster.StoredAsync(target, 3, records.Length));
    }

    [Fact]
    public async Task Handwritten_JSON_may_use_objects_and_ISO_times_and_other_partitions()
    {
        var topic = await cluster.TopicAsync();

        await cluster.ProduceAsync($"{topic} --input-format json --repartition -H b=2", "\ufeff" + """
            {"key": 7, "value": {"n": 1.50}, "partition": 9, "timestamp": "2026-02-01T10:00:00Z", "headers": [{"key": "a", "valueBase64": "MQ"}]}
            """ + "\r\n  \r\n");

        Assert.Equal("""7 {"n": 1.50} 1769940000000 a=1,b=2""", (await cluster.ConsumeAsync(topic, "-f", "%k %s %T %h")).Output);
    }

    [Theory]
    [InlineData("""{"id": 1}""", "the property 'id' is unknown")]
    [InlineData("""{"key": "a"}""", "has no value")]
    [InlineData("""{"value": "a", "value": "b"}""", "appears twice")]
    [InlineData("""{"value": "a", "valueBase64": "YQ=="}""", "both set")]
    [InlineData("""{"valueBase64": "!"}""", "must be base64")]
    [InlineData("""{"value": "\ud800"}""", "surrogate")]
    [InlineData("""{"value": "a", "timestamp": "01.02.2026"}""", "ISO 8601")]
    [InlineData("""{"value": "a", "partition": 1}""", "--repartition")]
    [InlineData("""{"value": "a", "headers": {"a": "b"}}""", "must be an array")]
    [InlineData("""{"value": "a",""", "invalid JSON")]
    [InlineData("""[{"value": "a"}]""", "jq -c")]
    public async Task An_invalid_JSON_line_is_named_and_ends_the_load(string line, string expected)
    {
        var topic = await cluster.TopicAsync();

        var result = await cluster.ProduceAsync($"{topic} --input-format json", $"{{\"value\": \"first\"}}\n\n{line}\n{{\"value\": \"last\"}}\n");

        Assert.Equal(2, result.ExitCode);
        Assert.StartsWith("error: line 3: ", result.Errors);
        Assert.Contains(expected, result.Errors);
        Assert.Contains("1 record before it was sent", result.Errors);
        Assert.Equal("first\n", (await cluster.ConsumeAsync(topic)).Output);
    }

    [Theory]
    [InlineData("max.message.bytes=1048588", 2_000_000, "")]
    [InlineData("max.message.bytes=1000", 2_000, "")]
    [InlineData("cleanup.policy=compact", 1, ",\"key\":null")]
    [InlineData("message.timestamp.after.max.ms=1000", 1, ",\"timestamp\":99999999999999")]
    public async Task A_rejected_record_is_named_and_the_load_can_continue_after_it(string config, int size, string properties)
    {
        var topic = await cluster.TopicAsync(1, config);
        var good = string.Concat(Enumerable.Repeat("""{"key":"k","value":"a"}""" + "\n", 100));
        var key = properties.Contains("key", StringComparison.Ordinal) ? "" : ",\"key\":\"k\"";
        var input = $"{good}{{\"value\":\"{new string('x', size)}\"{key}{properties}}}\n{good}";

        var failed = await cluster.ProduceAsync($"{topic} --input-format json", input);
        await cluster.ProduceAsync($"{topic} --input-format json --from-line 102", input);

        Assert.Equal(1, failed.ExitCode);
        Assert.StartsWith("error: line 101: ", failed.Errors);
        Assert.Contains("the 100 records before it were sent", failed.Errors);
        Assert.Equal(new string('a', 200), (await cluster.ConsumeAsync($"{topic} -f %s")).Output);
    }

    [Fact]
    public void A_failure_says_if_later_lines_were_written()
    {
        var deliveries = new Deliveries();
        deliveries.OnDelivered(default, null, 1L);
        deliveries.OnDelivered(default, new Client.KafkaException(Protocol.ErrorCode.RequestTimedOut, "timed out") { IsOutcomeUnknown = true }, 2L);
        deliveries.OnDelivered(default, null, 3L);

        Assert.Equal(
            "line 2: timed out; 2 records were sent: all before this line, and some up to line 3; 1 more were not acknowledged but may have been written",
            Assert.Throws<Client.KafkaException>(deliveries.ThrowIfAnyFailed).Message);
    }

    [Fact]
    public async Task A_record_may_be_as_large_as_its_topic_allows()
    {
        var topic = await cluster.TopicAsync(1, "max.message.bytes=3000000");

        await cluster.ProduceAsync(topic, new string('x', 2_000_000));

        Assert.Equal("2000000", (await cluster.ConsumeAsync($"{topic} -f %S")).Output);
    }

    [Fact]
    public async Task A_line_above_the_limit_is_rejected()
    {
        var reader = new LineReader(new MemoryStream(new byte[LineReader.MaxLineBytes + 1]));

        var error = await Assert.ThrowsAsync<Commands.CommandException>(() => reader.ReadAsync(default).AsTask());

        Assert.Equal("line 1: the line exceeds the limit of 32 MiB", error.Message);
    }

    [Fact]
    public async Task Lines_may_have_tombstones_a_partition_and_another_encoding()
    {
        var topic = await cluster.TopicAsync(partitions: 2);

        await SucceedAsync($"produce {topic} -K: -Z -p 1 --encoding windows-1252 --file", cluster.Write(Encoding.Latin1.GetBytes("é:\u0080\nb:\n")));

        Assert.Equal("1 é € 3|1 b  -1|", (await cluster.ConsumeAsync(topic, "-f", "%p %k %s %S|")).Output);
    }
}
