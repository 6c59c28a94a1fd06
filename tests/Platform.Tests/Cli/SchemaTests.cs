using System.Text;
using System.Text.Json;
using Platform.Client.Producing;
using Platform.Commands.Schemas;
using Platform.Protocol.Records;
using static Platform.Tests.Cli.CliCluster;

namespace Platform.Tests.Cli;

/// <summary>`platform schemas`, and records that go through the registry.</summary>
[Collection(nameof(CliCluster)), Trait("Suite", "Slow")]
public sealed class SchemaTests(CliCluster cluster)
{
    private const string Avro = """{"type": "record", "name": "Order", "fields": [{"name": "id", "type": "long"}]}""";
    private const string Proto = """syntax = "proto3"; package shop; message Order { int64 id = 1; } message Refund { string reason = 1; }""";
    private const string JsonSchema = """{"type": "object", "properties": {"id": {"type": "integer"}}, "additionalProperties": false}""";

    [Fact]
    public async Task A_subject_is_registered_checked_listed_and_deleted()
    {
        var subject = await cluster.SubjectAsync(Avro, ".avsc");
        var incompatible = cluster.Write(Avro.Replace("}]", """}, {"name": "note", "type": "string"}]"""), ".json");
        var compatible = cluster.Write([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Avro.Replace("long", "double"))], ".json");

        var check = await RunAsync($"schemas check {subject}", incompatible);
        Assert.Equal(1, check.ExitCode);
        Assert.Contains("note", check.Errors);
        Assert.Equal(1, (await RunAsync($"schemas register {subject}", incompatible)).ExitCode);
        await SucceedAsync($"schemas check {subject} --version latest", compatible);
        var id = JsonElement.Parse(await SucceedAsync($"schemas register {subject} --json", compatible)).GetProperty("id");

        Assert.Contains($$"""{"subject":"{{subject}}","version":2,"id":{{id}},"schemaType":"AVRO"}""", await SucceedAsync("schemas list --json"));
        Assert.Equal(2, JsonElement.Parse(await SucceedAsync($"schemas list {subject} --json")).GetArrayLength());
        Assert.Contains("double", await SucceedAsync($"schemas get --id {id}"));
        Assert.Contains("long", await SucceedAsync($"schemas get {subject} --version 1"));

        Assert.Contains($"soft-deleted {subject} version 2", await SucceedAsync($"schemas delete {subject} --version latest"));
        await SucceedAsync($"schemas delete {subject} --version 2 --permanent");
        await SucceedAsync($"schemas delete {subject} --permanent");
        Assert.Contains($"has no schema for the subject {subject}", (await RunAsync($"schemas get {subject} --deleted")).Errors);
    }

    [Fact]
    public async Task A_schema_may_reference_another()
    {
        var order = await cluster.SubjectAsync(Avro, ".avsc");
        var topic = await cluster.TopicAsync();
        await SucceedAsync($"schemas register {topic} --type avro --reference Order={order}:1", cluster.Write("""{"type": "array", "items": "Order"}"""));

        await cluster.ProduceAsync($"{topic} --subject {topic}", """[{"id": 1}]""");

        Assert.Equal("""[{"id":1}]""" + "\n", (await cluster.ConsumeAsync($"{topic} --decode")).Output);
    }

    [Theory]
    [InlineData("""{"type": "string"}""", 1, "Specify --type")]
    [InlineData(" ", 1, "is empty")]
    [InlineData(" ", SchemaFile.MaxBytes + 1, "limit of 4 MiB")]
    public async Task An_unusable_schema_file_is_rejected(string text, int repeats, string expected) =>
        Assert.Contains(expected, (await RunAsync("schemas register unused", cluster.Write(string.Concat(Enumerable.Repeat(text, repeats))))).Errors);

    [Theory]
    [InlineData(Avro, ".avsc", "", """{"id":9007199254740993}""", "8280808080808020")]
    [InlineData(Proto, ".proto", "", """{"id":5}""", "000805")]
    [InlineData(Proto, ".proto", "--value-message shop.Refund", """{"reason":"a"}""", "02020A0161")]
    [InlineData(JsonSchema, ".json", "", """{"id":5}""", "7B226964223A357D")]
    public async Task Decoded_records_are_loaded_with_the_same_bytes(string schema, string extension, string options, string json, string hex)
    {
        var subject = await cluster.SubjectAsync(schema, extension);
        var keySubject = await cluster.SubjectAsync("\"string\"", ".avsc");
        var (source, byId, bySubject) = (await cluster.TopicAsync(), await cluster.TopicAsync(), await cluster.TopicAsync());
        var subjects = $"--value-subject {subject} --key-subject {keySubject}";
        await cluster.ProduceAsync($"{source} -K| -Z {subjects} {options}", $"\"k\"|{json}\n\"k\"|\n");

        var saved = (await cluster.ConsumeAsync($"{source} --decode --json")).Output;
        await cluster.ProduceAsync($"{byId} --input-format json", saved);
        await cluster.ProduceAsync($"{bySubject} --input-format json {subjects}", saved);

        var stored = await cluster.StoredAsync(source, 1, 2);
        Assert.Contains($"\"value\":{json},\"valueSchemaId\":", saved);
        Assert.Matches($" 00[0-9A-F]{{8}}026B 00[0-9A-F]{{8}}{hex} $", stored[0]);
        Assert.Equal(stored, await cluster.StoredAsync(byId, 1, 2));
        Assert.Equal(stored, await cluster.StoredAsync(bySubject, 1, 2));
    }

    [Fact]
    public async Task A_schema_in_a_header_stays_there_and_other_binary_data_stays_unchanged()
    {
        var subject = await cluster.SubjectAsync(Avro, ".avsc");
        var guid = JsonElement.Parse(await SucceedAsync($"schemas get {subject} --json")).GetProperty("guid").GetGuid();
        var (source, target) = (await cluster.TopicAsync(), await cluster.TopicAsync());
        RecordHeader[] headers = [new(SchemaTag.ValueHeader, (byte[])[1, .. guid.ToByteArray(bigEndian: true)])];
        await cluster.SendAsync(new ProducerRecord(source, (byte[])[10], [0, 0, 0, 0, 0, 0, 0, 200]) { Headers = headers });

        var saved = await cluster.ConsumeAsync($"{source} --decode --json");
        await cluster.ProduceAsync($"{target} --input-format json", saved.Output);

        Assert.Contains("""{"id":5}""", saved.Output);
        Assert.Contains("cannot decode the key at offset 0", saved.Errors);
        Assert.Equal(await cluster.StoredAsync(source, 1, 1), await cluster.StoredAsync(target, 1, 1));
    }

    [Fact]
    public async Task A_value_that_does_not_fit_names_its_line_and_field()
    {
        var subject = await cluster.SubjectAsync(Avro, ".avsc");

        var result = await cluster.ProduceAsync($"{await cluster.TopicAsync()} --subject {subject}", "{\"id\": 1}\n{\"id\": 1.5}\n");

        Assert.Equal(2, result.ExitCode);
        Assert.StartsWith("error: line 2: a 64-bit integer is expected, not 1.5 (at /id); 1 record before it was sent", result.Errors);
    }
}
