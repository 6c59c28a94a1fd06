using System.IO.Compression;
using Platform.Connect.Mappings;
using Platform.Connectors.S3;

namespace Platform.Connectors.Tests.S3;

[Trait("Suite", "Slow"), Collection(S3Fixture.Collection), Requires(Need.S3)]
public sealed class S3SourceTests(S3Fixture s3) : IAsyncLifetime
{
    // The booleans true and false, as PyArrow writes them with each version of data pages.
    private const string Version1Pages = """
        UEFSMRUAFQ4VDiwVBBUAFQYVBhwAAAACAAAABAEBFQQZLDUAGAZzY2hlbWEVAgAVACUCGAF2ABYEGRwZHCYAHBUAGSUGABkYAXYVABYEFjQW
        NCYISRwVABUAFQIAPCkGGSYABAAAABY0FgQmCBY0ACggcGFycXVldC1jcHAtYXJyb3cgdmVyc2lvbiAyNS4wLjAZHBwAAAB6AAAAUEFSMQ==
        """;

    private const string Version2Pages = """
        UEFSMRUGFRAVEFwVBBUAFQQVBhUEFQASHAAAAAQBAgAAAAMBFQQZLDUAGAZzY2hlbWEVAgAVACUCGAF2ABYEGRwZHCYAHBUAGRUGGRgBdhUA
        FgQWQBZAJghJHBUAFQYVAgA8KQYZJgAEAAAAFkAWBCYIFkAAKCBwYXJxdWV0LWNwcC1hcnJvdyB2ZXJzaW9uIDI1LjAuMBkcHAAAAHkAAABQ
        QVIx
        """;

    private static readonly Schema Item = Schema.Struct("Item", new("name", Schema.String), new("sizes", Schema.Array(Schema.Int32)));

    private static readonly Schema Row = Schema.Struct("Row", new("id", Schema.Int64), new("items", Schema.Array(Item.Optional()).Optional()),
        new("notes", Schema.Map(Schema.String, Schema.String.Optional())), new("price", Schema.Decimal(2, 10)), new("at", Schema.Timestamp),
        new("day", Schema.Date), new("time", Schema.Time), new("raw", Schema.Bytes.Optional()), new("ratio", Schema.Float64), new("paid", Schema.Boolean));

    private string _bucket = "";

    public async Task InitializeAsync() => _bucket = await s3.CreateBucketAsync();

    public Task DisposeAsync() => Task.CompletedTask;

    [Theory]
    [InlineData(S3Keys.Json, "s3.compression.type", "gzip")]
    [InlineData(S3Keys.Avro, "avro.codec", "snappy")]
    [InlineData(S3Keys.Avro, "avro.codec", "deflate")]
    [InlineData(S3Keys.Parquet, "parquet.codec", "zstd")]
    public async Task The_source_restores_the_topic_partition_order_and_values_that_the_sink_wrote(string format, string codecKey, string codec)
    {
        SchemaAndValue[] values = [.. Enumerable.Range(0, 12).Select(RowOf)];
        await using var sink = new SinkTaskDriver(new S3SinkConnector(),
            ConfigOf(("format.class", format), (codecKey, codec), ("flush.size", "4"), ("filename.offset.zero.pad.width", "0")));
        await sink.StartAsync();
        await sink.PutAsync([.. values.Select((value, index) => new SinkRecord { Topic = "t", Origin = new("t", 3), Offset = index + 4, Value = value })]);
        await sink.CommitAsync();
        await using var source = await StartAsync(("format.class", format));

        var records = await source.ReadAsync(values.Length);

        Assert.Equal(values.Select(JsonOf), records.Select(record => JsonOf(record.Value)));
        Assert.All(records, record => Assert.Equal(("t", 3), (record.Topic, record.Partition)));
    }

    [Fact]
    public async Task A_restarted_task_continues_inside_an_object_and_finds_new_and_replaced_objects()
    {
        await WriteAsync("a.json", "\uFEFF1\r\n\r\n2\r\n3");
        await using var source = await StartAsync(("mode", "GENERIC"), ("topic.regex.list", @"other:.*\.csv,t:.*\.json"), ("s3.poll.interval.ms", "10"));
        await source.ReadAsync(1);
        await source.CommitAsync();

        await source.StartAsync();
        var rest = await source.ReadAsync(2);
        await WriteAsync("b.json", "4\n");
        var added = await source.ReadAsync(1);
        await WriteAsync("a.json", "5\n");
        var replaced = await source.ReadAsync(1);

        Assert.Equal([2L, 3, 4, 5], rest.Concat(added).Concat(replaced).Select(record => record.Value.Value.AsInt64()));
    }

    [Fact]
    public async Task A_bad_line_fails_the_task_after_the_records_before_it()
    {
        await WriteAsync("t/t+0+0.json", "1\n{\n3\n");
        await using var source = await StartAsync();

        Assert.Single(await source.ReadAsync(1));
        var error = await Assert.ThrowsAsync<ConnectException>(source.PollAsync);

        Assert.Contains($"Record 2 of s3://{_bucket}/topics/t/t+0+0.json", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_truncated_gzip_object_is_reported_and_none_of_it_is_read()
    {
        using var compressed = new MemoryStream();
        using (var gzip = new GZipStream(compressed, CompressionLevel.NoCompression, leaveOpen: true))
            gzip.Write("1\n2345678\n"u8);
        await s3.Server.WriteAsync(_bucket, "topics/t/t+0+0.json.gz", compressed.ToArray()[..^12]);
        await WriteAsync("t/t+0+2.json", "9\n");
        await using var source = await StartAsync(("errors.tolerance", "all"));

        Assert.Equal(9, (await source.ReadAsync(1))[0].Value.Value.AsInt64());
        Assert.Single(source.Errors);
    }

    [Theory]
    [InlineData(S3Keys.Avro)]
    [InlineData(S3Keys.Parquet)]
    public async Task An_object_in_another_format_is_an_error_that_names_it(string format)
    {
        await WriteAsync("t/t+0+0.json", """{"text":"This is JSON."}""");
        await using var source = await StartAsync(("format.class", format));

        var error = await Assert.ThrowsAsync<ConnectException>(source.PollAsync);

        Assert.Matches(@"t\+0\+0\.json: .* Check format\.class\.$", error.Message);
    }

    [Fact]
    public async Task Booleans_are_rejected_in_version_2_data_pages_and_arrive_in_the_advised_version()
    {
        const string Key = "topics/t/t+0+0.parquet";
        await s3.Server.WriteAsync(_bucket, Key, Convert.FromBase64String(Version2Pages));
        await using var source = await StartAsync(("format.class", S3Keys.Parquet));
        var error = await Assert.ThrowsAsync<ConnectException>(() => source.ReadAsync(1));
        Assert.Contains("Write the file with version 1 data pages", error.Message);

        await s3.Server.WriteAsync(_bucket, Key, Convert.FromBase64String(Version1Pages));
        await source.StartAsync();

        var records = await source.ReadAsync(2);
        Assert.Equal(["""{"v":true}""", """{"v":false}"""], records.Select(record => JsonOf(record.Value)));
    }

    [Theory]
    [InlineData("null")]
    [InlineData("deflate")]
    [InlineData("snappy")]
    public async Task An_Avro_file_with_another_codec_arrives_in_each_advised_one(string codec)
    {
        const string Key = "topics/t/t+0+0.avro";
        var writer = AvroFileWriter.Format(codec, new MappingOptions()).CreateWriter(Schema.Int32);
        writer.Add(new SinkRecord { Topic = "t", Value = new(Schema.Int32, 7) });
        byte[] file = [.. await writer.FinishAsync(CancellationToken.None)];
        var codecName = (char)(2 * codec.Length) + codec;
        var asBzip2 = Encoding.Latin1.GetString(file).Replace(codecName, "\nbzip2", StringComparison.Ordinal);
        await s3.Server.WriteAsync(_bucket, Key, Encoding.Latin1.GetBytes(asBzip2));
        await using var source = await StartAsync(("format.class", S3Keys.Avro));
        var error = await Assert.ThrowsAsync<ConnectException>(() => source.ReadAsync(1));
        Assert.Contains("'bzip2' is not supported. Use null, deflate or snappy", error.Message);

        await s3.Server.WriteAsync(_bucket, Key, file);
        await source.StartAsync();

        Assert.Equal("7", JsonOf((await source.ReadAsync(1)).Single().Value));
    }

    [Fact]
    public async Task ByteArrayFormat_delivers_a_line_that_is_not_UTF8()
    {
        var line = Encoding.Latin1.GetBytes("café");
        await s3.Server.WriteAsync(_bucket, "topics/t/t+0+0.bin", [.. line, (byte)'\n']);
        await using var failing = await StartAsync(("format.class", S3Keys.FormatPackage + "string.StringFormat"));
        var error = await Assert.ThrowsAsync<ConnectException>(() => failing.ReadAsync(1));
        Assert.Contains("Use ByteArrayFormat", error.Message);

        await using var source = await StartAsync(("format.class", S3Keys.Bytes));

        Assert.Equal(line, (await source.ReadAsync(1))[0].Value.Value.AsBytes().ToArray());
    }

    private static SchemaAndValue RowOf(int id)
    {
        Value[] items =
            [Value.Null, Value.FromArray(), Value.FromArray(Item.NewStruct("ä", Value.FromArray(1, 2)), Value.Null, Item.NewStruct("", Value.FromArray()))];
        var notes = id % 2 == 0 ? Value.FromMap() : Value.FromMap(new("a", Value.Null), new("b", "x"));
        return new(Row, Row.NewStruct(id, items[id % 3], notes, -12.25m, DateTimeOffset.FromUnixTimeMilliseconds(1_700_000_000_123),
            new DateOnly(1969, 7, 20), new TimeOnly(1, 2), id % 2 == 0 ? new byte[] { 1 } : null, 0.5, id == 1));
    }

    private static string JsonOf(SchemaAndValue data) =>
        Encoding.UTF8.GetString(Connectors.Converters.PlainJson.CreateConverter(hasNumericDecimals: false).Serialize(data)!.Value.Span);

    private Config ConfigOf(params (string, string)[] configs) => s3.ConfigFor(_bucket).With(new Config(configs).Values);

    private Task WriteAsync(string key, string text) => s3.Server.WriteAsync(_bucket, $"topics/{key}", Encoding.UTF8.GetBytes(text));

    private async Task<SourceTaskDriver> StartAsync(params (string, string)[] configs)
    {
        var driver = new SourceTaskDriver(new S3SourceConnector(), ConfigOf([("format.class", S3Keys.Json), .. configs]));
        await driver.StartAsync();
        return driver;
    }
}
