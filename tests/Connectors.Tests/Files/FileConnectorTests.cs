using Platform.Connectors.Files;
using Platform.Connectors.Tests.Converters;

namespace Platform.Connectors.Tests.Files;

public sealed class FileConnectorTests : IDisposable
{
    private readonly string _directory = Directory.CreateTempSubdirectory("connect-files-").FullName;

    private string FilePath => Path.Combine(_directory, "lines.txt");

    public void Dispose() => Directory.Delete(_directory, recursive: true);

    [Fact]
    public async Task The_source_waits_for_the_file_and_reads_every_kind_of_line_break_without_the_byte_order_mark()
    {
        await using var source = await StartSourceAsync();
        Assert.Empty(await source.PollAsync());
        var longLine = new string('x', 200_000);

        File.WriteAllText(FilePath, $"\ufeffone\r\n\nKöln\r{longLine}\n");

        Assert.Equal(["one", "", "Köln", longLine], await ReadAsync(source, 4));
    }

    [Fact]
    public async Task The_source_resumes_at_the_stored_byte_position()
    {
        File.WriteAllText(FilePath, "é\r\ntwo\n");
        await using var source = await StartSourceAsync();
        await ReadAsync(source, 1);
        await source.CommitAsync();

        await source.StartAsync();

        Assert.Equal(new OffsetMap(("position", 4)), source.Offsets[new OffsetMap(("filename", FilePath))]);
        Assert.Equal(["two"], await ReadAsync(source, 1));
    }

    [Fact]
    public async Task A_line_is_not_split_while_it_is_being_written()
    {
        File.WriteAllText(FilePath, "one\r");
        await using var source = await StartSourceAsync();
        Assert.Empty(await source.PollAsync());
        File.AppendAllText(FilePath, "\ntw");
        Assert.Equal(["one"], await ReadAsync(source, 1));
        Assert.Empty(await source.PollAsync());

        File.AppendAllText(FilePath, "o\n");

        Assert.Equal(["two"], await ReadAsync(source, 1));
    }

    [Fact]
    public async Task With_a_timeout_a_last_line_needs_no_line_break_and_a_late_one_is_not_an_empty_line()
    {
        File.WriteAllText(FilePath, "one");
        await using var source = await StartSourceAsync("unterminated.line.timeout.ms=0");
        Assert.Equal(["one"], await ReadAsync(source, 1));
        await source.CommitAsync();
        await source.StartAsync();

        File.AppendAllText(FilePath, "\r\ntwo\n");

        Assert.Equal(["two"], await ReadAsync(source, 1));
    }

    [Fact]
    public async Task A_line_that_is_not_UTF_8_fails_the_task_after_the_lines_before_it_or_is_skipped()
    {
        File.WriteAllBytes(FilePath, Encoding.Latin1.GetBytes("one\nKöln\nthree\n"));
        await using var strict = await StartSourceAsync();
        await using var tolerant = await StartSourceAsync("errors.tolerance=all");

        Assert.Equal(["one"], await ReadAsync(strict, 1));
        Assert.Contains("byte 4", (await Assert.ThrowsAsync<ConnectException>(strict.PollAsync)).Message);
        Assert.Equal(["one", "three"], await ReadAsync(tolerant, 2));
        Assert.Single(tolerant.Errors);
    }

    [Theory]
    [InlineData("new")]
    [InlineData("a new line that is longer than the old file")]
    public async Task A_truncated_file_is_read_from_the_start(string line)
    {
        File.WriteAllText(FilePath, "one\ntwo\n");
        await using var source = await StartSourceAsync();
        await ReadAsync(source, 2);

        File.WriteAllText(FilePath, line + "\n");

        Assert.Equal([line], await ReadAsync(source, 1));
    }

    [Fact]
    public async Task A_renamed_file_is_read_to_its_end_before_the_new_one()
    {
        File.WriteAllText(FilePath, "one\n");
        await using var source = await StartSourceAsync();
        await ReadAsync(source, 1);
        File.Move(FilePath, FilePath + ".1");
        File.WriteAllText(FilePath, "");
        Assert.Empty(await source.PollAsync());

        File.AppendAllText(FilePath + ".1", "two\nthree");
        File.AppendAllText(FilePath, "four\n");

        Assert.Equal(["two", "three", "four"], await ReadAsync(source, 3));
    }

    [Fact]
    public async Task A_file_that_is_saved_as_a_copy_with_more_lines_is_not_read_twice()
    {
        File.WriteAllText(FilePath, "one\n");
        await using var source = await StartSourceAsync();
        await ReadAsync(source, 1);

        File.WriteAllText(FilePath + ".tmp", "one\ntwo\n");
        File.Move(FilePath + ".tmp", FilePath, overwrite: true);

        Assert.Equal(["two"], await ReadAsync(source, 1));
    }

    [Fact]
    public async Task Sink_tasks_append_to_one_file_and_follow_its_rotation()
    {
        File.WriteAllText(FilePath, "old\n");
        await using var first = new SinkTaskDriver(new FileStreamSinkConnector(), new Config(("file", FilePath)));
        await using var second = new SinkTaskDriver(new FileStreamSinkConnector(), new Config(("file", FilePath)));
        await first.StartAsync();
        await second.StartAsync();

        await first.PutAsync("t", (default, SchemaAndValue.FromString("é")), (default, SchemaAndValue.Null));
        await second.PutAsync("t", (default, Samples.Struct(null, ("id", new(Schema.Int32, 1)))));
        await first.CommitAsync();
        File.Move(FilePath, FilePath + ".1");
        await first.PutAsync("t", (default, SchemaAndValue.FromString("new")));

        Assert.Equal("old\né\nnull\nStruct{id=1}\n", File.ReadAllText(FilePath + ".1"));
        Assert.Equal("new\n", File.ReadAllText(FilePath));
    }

    [Fact]
    public async Task A_file_outside_the_allowed_directories_is_rejected()
    {
        var allowed = Directory.CreateDirectory(Path.Combine(_directory, "allowed")).FullName;
        var context = new PluginContext(new Config(("file", "../lines.txt"), ("topic", "t"))) { Files = new FileAccessPolicy([allowed]) };

        await Assert.ThrowsAsync<ConfigException>(new SourceTaskDriver(new FileStreamSourceConnector(), context).StartAsync);
        await Assert.ThrowsAsync<ConfigException>(new SinkTaskDriver(new FileStreamSinkConnector(), context).StartAsync);
        Assert.False(File.Exists(FilePath));
    }

    private static async Task<IEnumerable<string>> ReadAsync(SourceTaskDriver source, int count) =>
        (await source.ReadAsync(count)).Select(record => record.Value.Value.AsString());

    private async Task<SourceTaskDriver> StartSourceAsync(params string[] configs)
    {
        var driver = new SourceTaskDriver(new FileStreamSourceConnector(), Samples.Config([$"file={FilePath}", "topic=lines", .. configs]));
        await driver.StartAsync();
        return driver;
    }
}
