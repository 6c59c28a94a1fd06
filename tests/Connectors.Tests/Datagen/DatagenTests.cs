using Platform.Connectors.Converters;
using Platform.Connectors.Datagen;
using Platform.Connectors.Tests.Converters;

namespace Platform.Connectors.Tests.Datagen;

public sealed class DatagenTests
{
    public static TheoryData<string> QuickstartNames => [.. Quickstarts.All.Keys];

    [Theory]
    [MemberData(nameof(QuickstartNames))]
    public async Task A_quickstart_produces_keyed_records_that_fit_their_schema(string name)
    {
        await using var source = await StartAsync($"quickstart={name}");
        var converter = new JsonConverter();

        Assert.All(await source.ReadAsync(50), record =>
        {
            Assert.Equal(record.Value.Value[Quickstarts.All[name].KeyField], record.Key.Value);
            Assert.Equal(record.Value, converter.Deserialize(converter.Serialize(record.Value)));
        });
    }

    [Theory]
    [InlineData("""{"type":"string","arg.properties":{"regex":"(ab|c\\.)[x-z]{2,3}\\d?","prefix":"<"}}""", @"^<(ab|c\.)[x-z]{2,3}\d?$")]
    [InlineData("""{"type":"string","arg.properties":{"options":["a","b"]}}""", "^[ab]$")]
    [InlineData("""{"type":"int","arg.properties":{"range":{"min":-2,"max":2}}}""", "^(-2|-1|0|1)$")]
    [InlineData("""{"type":"long","arg.properties":{"iteration":{"start":5,"restart":9,"step":2}}}""", "^[57]$")]
    [InlineData("""{"type":"array","items":{"type":"boolean","arg.properties":{"odds":1}},"arg.properties":{"length":2}}""", @"^\[true, true\]$")]
    [InlineData("""{"type":"map","values":"long","arg.properties":{"length":1,"keys":{"length":3}}}""", @"^\{\w{3}: -?\d+\}$")]
    [InlineData("""["null",{"type":"int","logicalType":"date"}]""", @"^(null|\d{4}-\d\d-\d\d)$")]
    public async Task Values_follow_the_properties_of_the_schema(string type, string pattern)
    {
        await using var source = await StartAsync($"schema.string={RecordOf(type)}");

        Assert.All(await source.ReadAsync(50), record => Assert.Matches(pattern, record.Value.Value["f"].ToString()));
    }

    [Fact]
    public async Task A_restarted_task_continues_counting_and_stops_after_its_iterations()
    {
        await using var source = await StartAsync("quickstart=inventory", "iterations=5");
        await source.ReadAsync(3);
        await source.CommitAsync();

        await source.StartAsync();

        Assert.Equal([3, 4], (await source.PollAsync()).Select(record => record.Key.Value.AsInt64()));
    }

    [Fact]
    public async Task A_schema_file_and_a_seed_give_the_same_records_each_time()
    {
        var path = Path.GetTempFileName();
        File.WriteAllText(path, RecordOf("\"string\""));
        await using var first = await StartAsync($"schema.filename={path}", "random.seed=1");
        await using var second = await StartAsync($"schema.filename={path}", "random.seed=1");
        File.Delete(path);

        Assert.Equal((await first.ReadAsync(5)).Select(record => record.Value), (await second.ReadAsync(5)).Select(record => record.Value));
    }

    [Theory]
    [InlineData("\"nothing\"")]
    [InlineData("""["null","R"]""")]
    [InlineData("""{"type":"int","arg.properties":{"range":{"min":2,"max":1}}}""")]
    [InlineData("""{"type":"int","arg.properties":{"options":["a"]}}""")]
    [InlineData("""{"type":"string","arg.properties":{"regex":"(?=a)"}}""")]
    [InlineData("""{"type":"array","items":{"type":"string","arg.properties":{"length":99999}},"arg.properties":{"length":99999}}""")]
    public async Task An_invalid_schema_is_rejected_by_validation(string type)
    {
        var errors = await TaskDriver.ValidateAsync(new DatagenConnector(), Samples.Config("kafka.topic=t", $"schema.string={RecordOf(type)}"));

        Assert.Equal("schema.string", Assert.Single(errors).Key);
    }

    private static string RecordOf(string type) => $$"""{"type":"record","name":"R","fields":[{"name":"f","type":{{type}} }]}""";

    private static async Task<SourceTaskDriver> StartAsync(params string[] configs)
    {
        var driver = new SourceTaskDriver(new DatagenConnector(), Samples.Config(["kafka.topic=t", "max.interval=0", .. configs]));
        await driver.StartAsync();
        return driver;
    }
}
