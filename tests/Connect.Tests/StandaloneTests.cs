using Platform.Connect.Herding;
using Platform.Connect.Rest;

namespace Platform.Connect.Tests;

/// <summary>A worker with an offset file, and the connector files on its command line.</summary>
public sealed class StandaloneTests(KafkaFixture kafka) : IClassFixture<KafkaFixture>
{
    [Fact, Requires(Need.Unix)]
    public async Task The_file_pipeline_of_Kafka_s_quickstart_continues_after_a_restart()
    {
        var directory = Directory.CreateDirectory(kafka.PathOf("quickstart")).FullName;
        string In(string name) => Path.Combine(directory, name);
        await File.WriteAllTextAsync(In("source.properties"), "name=file-source\nconnector.class=FileStreamSource\nfile=in.txt\ntopic=lines\n");
        await File.WriteAllTextAsync(In("sink.json"),
            """{"name":"file-sink","config":{"connector.class":"FileStreamSink","file":"out.txt","topics":"lines"}}""");
        await File.WriteAllTextAsync(In("in.txt"), "one\ntwo\n");
        var config = kafka.NewStandalone(("offset.storage.file.filename", In("offsets")), ("connector.allowed.paths", directory));
        await using var worker = await WorkerProcess.StartAsync(config, directory, In("source.properties"), In("sink.json"));
        await Eventually.LinesAsync(In("out.txt"), 2);

        Assert.Equal(0, await worker.Process.TerminateAsync());
        await File.AppendAllTextAsync(In("in.txt"), "three\n");
        await worker.RestartAsync();

        Assert.Equal(["one", "two", "three"], await Eventually.LinesAsync(In("out.txt"), 3));
    }

    [Theory]
    [InlineData("name = a\r\ntasks.max: 2\r\n")]
    [InlineData("\uFEFF{\"name\":\"a\",\"tasks.max\":2}")]
    [InlineData("{\"name\":\"a\", // a comment\n\"config\":{\"tasks.max\":\"2\",},}")]
    [InlineData("{\"config\":{\"name\":\"a\",\"tasks.max\":2}}")]
    [InlineData("// Orders\n\n{\"name\":\"a\",\"tasks.max\":2}")]
    [InlineData("/* Orders\n of today */ {\"name\":\"a\",\"tasks.max\":2}")]
    [InlineData("# Orders\nname=a\ntasks.max=2")]
    public void A_connector_file_is_properties_or_JSON_as_people_save_them(string text)
    {
        var connector = ConnectorDefinition.FromFile(Encoding.UTF8.GetBytes(text));

        Assert.Equal(("a", "2", (TargetState?)null), (connector.Name, connector.Config["tasks.max"], connector.InitialState));
    }

    [Fact]
    public void JSON_below_a_comment_of_a_properties_file_is_a_syntax_error() => Assert.StartsWith(
        "Malformed JSON at line 1",
        Assert.Throws<FormatException>(() => ConnectorDefinition.FromFile("# Orders\n{\"name\":\"a\"}"u8.ToArray())).Message);
}
