using Platform.Dashboard.Features.Messages;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Dashboard.Records.Writing;
using Platform.Dashboard.Tests.Records.Decoding;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Writing;

/// <summary>An existing message goes through the produce form and back into bytes.</summary>
public sealed class MessageCopyTests : IAsyncLifetime
{
    private static readonly Guid SchemaGuid = Guid.NewGuid();

    private RegistryStub _registry = null!;
    private SchemaCache _schemas = null!;

    public async Task InitializeAsync()
    {
        _registry = (await RegistryStub.StartAsync())
            .Add(1, "orders-value", "AVRO", """{"type":"record","name":"Order","fields":[{"name":"id","type":"long"}]}""")
            .Add(2, "events-value", "PROTOBUF", """syntax = "proto3"; message First { string name = 1; } message Second { int32 count = 1; }""")
            .AddGuid(SchemaGuid, 1);
        _schemas = new SchemaCache(_registry.Options) { Timeout = TimeSpan.FromSeconds(30) };
    }

    public async Task DisposeAsync()
    {
        _schemas.Dispose();
        await _registry.DisposeAsync();
    }

    [Theory]
    [InlineData("", WriteAs.Text, "", null)]
    [InlineData("7b2261223a20317d", WriteAs.Json, "{\"a\": 1}", null)]
    [InlineData("7b6f6f7073", WriteAs.Text, "{oops", null)]
    [InlineData("0000002a", WriteAs.Int32, "42", null)]
    [InlineData("3ff8000000000000", WriteAs.Double, "1.5", null)]
    [InlineData("ff00fe", WriteAs.Hex, "ff00fe", null)]
    [InlineData("610d0a62", WriteAs.Text, "a\nb", "original line breaks are lost")]
    [InlineData("0000000063c8c9", WriteAs.Hex, "0000000063c8c9", "has no schema 99")]
    [InlineData("00000000010e", WriteAs.OriginalSchema, "{\n  \"id\": 7\n}", null)]
    [InlineData("0000000002000a01611005", WriteAs.OriginalSchema, "{\n  \"name\": \"a\"\n}", "data that the schema does not define may be lost")]
    public async Task Unedited_content_keeps_its_bytes(string hex, WriteAs format, string text, string? notice)
    {
        var bytes = Convert.FromHexString(hex);
        var copy = await CopyAsync(bytes, bytes);

        var draft = Submit(copy);

        Assert.Equal((format, text), (copy.Value.Format, copy.Value.Text));
        Assert.Equal((hex, hex), (await HexAsync(draft.Key), await HexAsync(draft.Value)));
        if (notice is null)
            Assert.Null(copy.Value.Notice);
        else
            Assert.Contains(notice, copy.Value.Notice, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_null_key_and_a_tombstone_stay_null()
    {
        var draft = Submit(await CopyAsync(null, null));

        Assert.Equal((null, null), (await HexAsync(draft.Key), await HexAsync(draft.Value)));
    }

    [Theory]
    [InlineData("00000000010e", """{"id": 8}""", "000000000110")]
    [InlineData("000000000202020807", """{"count": 8}""", "000000000202020808")]
    public async Task An_edit_is_serialized_with_the_original_schema_and_message(string original, string edit, string expected) =>
        Assert.Equal(expected, await HexAsync(Submit(await CopyAsync(null, Convert.FromHexString(original)), edit).Value));

    [Fact]
    public async Task A_schema_id_header_stays_only_with_the_original_format()
    {
        var copy = await CopyAsync(null, [0x0e], headers: new RecordHeader(SchemaTag.ValueHeader, [1, .. SchemaGuid.ToByteArray(bigEndian: true)]));

        var edited = Submit(copy, """{"id": 8}""");

        Assert.Equal("10", await HexAsync(edited.Value));
        Assert.Equal(17, Assert.Single(edited.Headers).Value!.Value.Length);
        Assert.Empty(copy.Resolve(new(null), new("plain text"), copy.Headers).Headers);
    }

    [Fact]
    public async Task Unedited_headers_keep_their_bytes()
    {
        var copy = await CopyAsync(null, null, null, new("offset", [0, 0, 0, 42]), new("a:b", " x\ny "u8.ToArray()), new("none", (byte[]?)null));

        var headers = Submit(copy, headers: copy.Headers + "\noffset: 42").Headers;

        Assert.Equal([("offset", "0000002A"), ("a:b", "20780A7920"), ("none", null), ("offset", "3432")],
            headers.Select(header => (header.Key, header.Value is { } value ? Convert.ToHexString(value.Span) : null)));
        Assert.Contains("not plain text", Assert.Single(copy.Notices), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("* value.card last 4", "value: ")]
    [InlineData("* value replace", "value: ")]
    [InlineData("* key replace", "key: ")]
    [InlineData("* headers[\"token\"] replace", "headers: ")]
    public async Task A_mask_is_not_produced(string rule, string field)
    {
        var copy = await SecretAsync(rule);

        Assert.StartsWith(field, Assert.Throws<DraftException>(() => Submit(copy)).Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Removed_fields_and_headers_do_not_reach_the_copy()
    {
        var (withoutField, withoutHeader) = (await SecretAsync("* value.card remove"), await SecretAsync("* headers[\"token\"] remove"));

        Assert.Equal(Convert.ToHexStringLower("""{"id":1}"""u8), await HexAsync(Submit(withoutField).Value));
        Assert.Empty(Submit(withoutHeader).Headers);
        Assert.All([withoutField, withoutHeader], copy => Assert.Contains("the rule removes", Assert.Single(copy.Notices), StringComparison.Ordinal));
    }

    [Theory]
    [InlineData(null, "1=2026-01-31T08:00:00.001Z 2=1970-01-03")]
    [InlineData("* value.at replace", "1=1970-01-03")]
    public async Task The_detail_shows_the_times_of_logical_types_unless_they_are_masked(string? rule, string expected)
    {
        _registry.Add(3, "times-value", "AVRO", """
            {"type":"record","name":"Times","fields":[{"name":"count","type":"long"},
              {"name":"at","type":["null","string",{"type":"long","logicalType":"timestamp-millis"}]},
              {"name":"days","type":{"type":"array","items":{"type":"int","logicalType":"date"}}}]}
            """);
        var typed = new TypedContent("""{"count":1769846400001,"at":1769846400001,"days":[2]}""", WriteAs.Schema, "times-value");

        var detail = await ReadAsync(null, Convert.FromHexString((await HexAsync(typed))!), rule, [], RecordDetail.Of);

        Assert.Equal(expected, string.Join(' ', detail.Value.Times!.Select(time => $"{time.Key}={time.Value}")));
    }

    [Fact]
    public async Task The_detail_shows_the_times_of_JSON_fields_that_are_named_like_one()
    {
        var detail = await ReadAsync(null, """{"id":1769846400000,"createdAt":1769846400000,"timeout":5}"""u8.ToArray(), null, [], RecordDetail.Of);

        Assert.Equal(KeyValuePair.Create(1, "2026-01-31T08:00:00Z"), Assert.Single(detail.Value.Times!));
    }

    [Theory]
    [InlineData("orders", "customer-7", 0)]
    [InlineData("orders", "customer-8", null)]
    [InlineData("retries", "customer-7", null)]
    public async Task A_copy_with_the_same_topic_and_key_keeps_its_partition(string topic, string key, int? partition)
    {
        var copy = await CopyAsync("customer-7"u8.ToArray(), "original"u8.ToArray());

        var draft = copy.Resolve(new TypedContent(key), new TypedContent("corrected"), "");

        Assert.Equal(partition, copy.PartitionFor(topic, draft.Key));
    }

    // As the form does: an empty key field is a null key.
    private static RecordDraft Submit(MessageCopy copy, string? value = null, string? headers = null) => copy.Resolve(
        new(copy.Key.Text is "" ? null : copy.Key.Text, copy.Key.Format), new(value ?? copy.Value.Text, copy.Value.Format), headers ?? copy.Headers);

    private async Task<string?> HexAsync(TypedContent content) =>
        await new ContentEncoder(_schemas).EncodeAsync("value", content, default) is { } bytes ? Convert.ToHexStringLower(bytes) : null;

    private Task<MessageCopy> SecretAsync(string rule) =>
        CopyAsync("key"u8.ToArray(), """{"id":1,"card":"4111111111111111"}"""u8.ToArray(), rule, new RecordHeader("token", "secret"u8.ToArray()));

    private async Task<MessageCopy> CopyAsync(byte[]? key, byte[]? value, string? rule = null, params RecordHeader[] headers) =>
        (await ReadAsync(key, value, rule, headers, MessageCopy.Of))!;

    private async Task<T> ReadAsync<T>(byte[]? key, byte[]? value, string? rule, RecordHeader[] headers, Func<RecordView, T> shape)
    {
        var topic = new FakeTopic(partitions: 1);
        topic[0].Append(batch => batch.Append(0, key, value, headers));
        var scanner = new RecordScanner(topic, new RecordDecoder(_schemas), rule is null ? [] : [MaskingRule.Parse(rule)], TimeProvider.System);
        return Assert.Single(await scanner.FindAsync("orders", 0, 0, default, shape, default));
    }
}
