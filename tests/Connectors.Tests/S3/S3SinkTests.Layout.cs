using Avro.File;
using Avro.Generic;
using Parquet;
using Platform.Testing.S3;

namespace Platform.Connectors.Tests.S3;

// Keys, headers, tombstones and schema versions.
public sealed partial class S3SinkTests
{
    private const string FirstName = "topics/t/partition=3/t+3+0000000000";

    private static readonly (string, string)[] Companions =
        [("store.kafka.keys", "true"), ("store.kafka.headers", "true"), ("behavior.on.null.values", "write")];

    private static readonly Schema Version1 =
        Schema.Struct("Order", new SchemaField("id", Schema.Int32)) with { Version = 1 };

    private static readonly Schema Version2 =
        Version1 with { Version = 2, Fields = [.. Version1.Fields, new("n", Schema.Int32 with { Default = 7 })] };

    [Fact]
    public async Task Keys_and_headers_match_the_rows_of_the_values_and_tombstones_have_their_own_directory()
    {
        var sink = await StartAsync([.. Companions, ("flush.size", "3"), ("errors.tolerance", "all"),
            ("keys.format.class", Formats + "json.JsonFormat")]);
        var badHeader = Keyed(3) with { Headers = [new("h", SchemaAndValue.Null)] };

        await DrainAsync(sink, Keyed(0), Tombstone(1), Orders(2, 1)[0], badHeader, Keyed(4));

        Assert.Equal(
        [
            $"{FirstName}.headers.avro", $"{FirstName}.json", $"{FirstName}.keys.json",
            "topics/t/tombstone/t+3+0000000001.headers.avro", "topics/t/tombstone/t+3+0000000001.keys.json",
        ], await s3.Server.KeysAsync(_bucket));
        Assert.Equal([2, 3], sink.Errors.Select(error => error.Record.Offset));
        Assert.Equal("\"k0\"\n\"k4\"\n", await TextAsync($"{FirstName}.keys.json"));
        Assert.Equal("{\"id\":0,\"status\":null}\n{\"id\":4,\"status\":null}\n", await TextAsync($"{FirstName}.json"));
        using var headers = DataFileReader<object[]>.OpenReader(await OpenAsync($"{FirstName}.headers.avro"));
        Assert.Equal(["0", "4"], headers.NextEntries.Select(list => ((GenericRecord)list[0])["value"]));
    }

    [Theory]
    [InlineData("keys", "key")]
    [InlineData("headers", "headers")]
    public async Task Parquet_wraps_keys_and_headers_in_a_struct(string part, string column)
    {
        var sink = await StartAsync(
            [.. Companions, ("flush.size", "2"), ($"{part}.format.class", Formats + "parquet.ParquetFormat")]);

        await DrainAsync(sink, Keyed(0), Keyed(1) with { Headers = [] });

        await using var file = await ParquetReader.CreateAsync(await OpenAsync($"{FirstName}.{part}.snappy.parquet"));
        Assert.Equal(column, Assert.Single(file.Schema.Fields).Name);
        Assert.Equal(2, file.Metadata!.NumRows);
    }

    [Fact]
    public async Task A_successor_completes_an_upload_that_has_stored_only_the_keys()
    {
        (string, string)[] configs = [.. Companions, ("keys.format.class", Formats + "json.JsonFormat")];
        await using var wire = new TroubledWire(s3.Server.Port) { Down = (_, _) => Task.FromResult(false) };
        var crashed = await StartAsync([.. configs, ("flush.size", "2"), ("store.url", wire.Endpoint.ToString())]);
        await Assert.ThrowsAsync<RetriableException>(() => DrainAsync(crashed, Keyed(0), Tombstone(1)));

        await DrainAsync(await StartAsync(configs), Keyed(0), Tombstone(1), Keyed(2));

        Assert.Equal(5, (await s3.Server.KeysAsync(_bucket)).Length);
        Assert.Equal("\"k0\"\n", await TextAsync($"{FirstName}.keys.json"));
        Assert.Equal(2, _offsets[Origin].Offset);
    }

    [Theory]
    [InlineData("NONE", """{"id":0} | {"id":1,"n":1} | {"id":2}""")]
    [InlineData("", """{"id":0} | {"id":1,"n":1} | {"id":2}""")]
    [InlineData("BACKWARD", """{"id":0} | {"id":1,"n":1}{"id":2,"n":7}""")]
    [InlineData("full", """{"id":0} | {"id":1,"n":1}{"id":2,"n":7}""")]
    [InlineData("FORWARD", """{"id":0}{"id":1}{"id":2}""")]
    public async Task Compatible_versions_share_an_object(string mode, string expected)
    {
        var sink = await StartAsync(("schema.compatibility", mode));

        await DrainAsync(sink, At(0, new(Version1, Version1.NewStruct(0))),
            At(1, new(Version2, Version2.NewStruct(1, 1))), At(2, new(Version1, Version1.NewStruct(2))),
            At(3, new(null, "schemaless")));

        var texts = await Task.WhenAll((await s3.Server.KeysAsync(_bucket)).Select(TextAsync));
        Assert.Equal(expected, string.Join(" | ", texts).Replace("\n", ""));
    }

    [Fact]
    public async Task Nested_values_are_converted_and_a_version_that_does_not_fit_starts_a_new_object()
    {
        static SinkRecord Nested(long offset, int version, Schema item, params Value[] fields) => At(offset, new(
            Schema.Map(Schema.String, Schema.Array(item)) with { Version = version },
            Value.FromMap([new("a", Value.FromArray(item.NewStruct(fields)))])));

        var sink = await StartAsync(("schema.compatibility", "BACKWARD"));
        var text = Version1 with { Fields = [new("id", Schema.String)] };

        await DrainAsync(sink, Nested(0, 3, Order, 0, "paid"), Nested(1, 2, Version1, 1), Nested(2, 1, text, "x"));

        Assert.EndsWith("""{"a":[{"id":1,"status":"new"}]}""" + "\n", await TextAsync($"{FirstName}.json"));
        Assert.Equal(2, _offsets[Origin].Offset);
    }

    private static SinkRecord Keyed(int id) => Orders(id, 1)[0] with
    {
        Key = SchemaAndValue.FromString($"k{id}"),
        Headers = [new("h", new(Schema.Int32, id))],
    };

    private static SinkRecord Tombstone(int id) => Keyed(id) with { Value = SchemaAndValue.Null };
}
