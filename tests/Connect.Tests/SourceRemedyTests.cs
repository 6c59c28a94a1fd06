using System.Text.Json;
using System.Text.RegularExpressions;

namespace Platform.Connect.Tests;

/// <summary>Each test fails a source, follows the advice in its trace, and compares the topic with the input.</summary>
public sealed class SourceRemedyTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    private const string LargeEnough = "3000000";

    private readonly string _name = kafka.NewName("remedy");

    [Theory]
    [InlineData("ByteArrayConverter", "Use a converter for that type", "value.converter")]
    [InlineData("IntegerConverter", "Use another converter", "value.converter")]
    [InlineData("BinaryDataConverter", "Set delegate.converter.type", "value.converter.delegate.converter.type")]
    public async Task The_advised_converter_delivers_all_lines(string converter, string advice, string key)
    {
        string[] lines = ["a", "b"];
        await using var worker = await StartWorkerAsync();
        var config = await FailAsync(worker, lines, advice, converter);

        await worker.PutAsync(_name, config.With([new(key, "StringConverter")]));

        await AssertTopicAsync(lines);
    }

    [Fact]
    public async Task Raising_the_limit_of_the_topic_delivers_a_large_line_in_order()
    {
        string[] lines = ["a", new('b', 2_000), "c"];
        var limit = new Dictionary<string, string?> { ["max.message.bytes"] = "1000" };
        await kafka.Admin.CreateTopicsAsync([new NewTopic(_name, 1, 1) { Configs = limit }]).ThrowIfAnyFailed();
        await using var worker = await StartWorkerAsync();
        await FailAsync(worker, lines, "max.message.bytes");

        await RaiseTopicLimitAsync();
        await worker.CallAsync("POST", $"/connectors/{_name}/tasks/0/restart");

        await AssertTopicAsync(lines);
    }

    [Fact]
    public async Task Raising_the_limits_of_the_producer_and_the_topic_delivers_a_large_line_in_order()
    {
        string[] lines = ["a", new('b', 2_000_000), "c"];
        await kafka.Admin.CreateTopicsAsync([new NewTopic(_name, 1, 1)]).ThrowIfAnyFailed();
        await using var worker = await StartWorkerAsync();
        var config = await FailAsync(worker, lines, "producer.override.max.request.size");

        await RaiseTopicLimitAsync();
        await worker.PutAsync(_name, config.With([new("producer.override.max.request.size", LargeEnough)]));

        await AssertTopicAsync(lines);
    }

    [Fact]
    public async Task The_advised_spellings_of_a_class_and_a_config_deliver_all_lines()
    {
        string[] lines = ["a", "b"];
        await File.WriteAllLinesAsync(kafka.PathOf(_name), lines);
        await using var worker = await StartWorkerAsync();
        var config = new Dictionary<string, string>
        {
            ["connector.class"] = "FileStreamSorce",
            ["file"] = kafka.PathOf(_name),
            ["topic"] = _name,
            ["value.convertor"] = "StringConverter",
        };
        async Task<string> AdviceAsync(string path) => Regex.Match(
            $"{(await worker.SendAsync("PUT", path, JsonSerializer.Serialize(config))).Body}",
            @"Did you mean (\S+)\?").Groups[1].Value;

        config["connector.class"] = await AdviceAsync($"/connectors/{_name}/config");
        config["name"] = _name;
        var key = await AdviceAsync($"/connector-plugins/{config["connector.class"]}/config/validate");
        config[key] = "StringConverter";
        config.Remove("value.convertor");
        await worker.PutAsync(_name, new Config(config));

        await AssertTopicAsync(lines);
    }

    private Task<TestWorker> StartWorkerAsync() =>
        TestWorker.StartAsync(kafka.NewCluster(("connector.allowed.paths", kafka.PathOf(""))));

    private async Task<Config> FailAsync(
        TestWorker worker, string[] lines, string advice, string converter = "StringConverter")
    {
        var file = kafka.PathOf(_name);
        await File.WriteAllLinesAsync(file, lines);
        var config = new Config(
            ("connector.class", "FileStreamSource"), ("file", file), ("topic", _name), ("value.converter", converter));
        await worker.PutAsync(_name, config);
        Assert.Contains(advice, (string?)(await worker.TasksAsync(_name, "FAILED"))[0]!["trace"]);
        return config;
    }

    private Task RaiseTopicLimitAsync() => kafka.Admin.IncrementalAlterConfigsAsync(
        new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Topic(_name)] = [AlterConfig.Set("max.message.bytes", LargeEnough)],
        }).ThrowIfAnyFailed();

    private Task AssertTopicAsync(string[] lines) => Eventually.EqualAsync(
        lines, async () => (await kafka.ReadAllAsync(_name)).Select(record => record.Value!).ToArray());
}
