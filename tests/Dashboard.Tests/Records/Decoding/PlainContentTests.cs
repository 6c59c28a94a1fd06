using Platform.Cluster.Coordination;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Tests.Records.Decoding;

/// <summary>Content without a schema, and the brokers' own topics.</summary>
public sealed class PlainContentTests
{
    [Theory]
    [InlineData("68656c6c6f", "hello", "text")]
    [InlineData("7b2261223a20317d", "{\"a\": 1}", "JSON")]
    [InlineData("0000002a", "42", "int32")]
    [InlineData("fffffffe", "-2", "int32")]
    [InlineData("7fffffff", "7fffffff", "binary")]
    [InlineData("000000000000002a", "42", "int64")]
    [InlineData("3ff8000000000000", "1.5", "double")]
    [InlineData("123e4567e89b42d3a456426614174000", "123e4567-e89b-42d3-a456-426614174000", "UUID")]
    [InlineData("ff", "ff", "binary")]
    [InlineData("610062", "610062", "binary")]
    [InlineData("", "", "empty")]
    public async Task Its_type_is_guessed(string hex, string text, string format)
    {
        var value = (await ReadAsync(Convert.FromHexString(hex))).Value;

        Assert.Equal((text, format, null), (value.Text, value.Format, value.Problem));
    }

    [Theory]
    [InlineData(ContentFormat.Int64, "4020000000000000", "4620693217682128896", null)]
    [InlineData(ContentFormat.Double, "4020000000000000", "8", null)]
    [InlineData(ContentFormat.Binary, "61", "61", null)]
    [InlineData(ContentFormat.Int32, "61", "61", "expected 4 bytes, but found 1")]
    [InlineData(ContentFormat.Text, "ff", "ff", "the data is not valid UTF-8")]
    [InlineData(ContentFormat.Schema, "61", "61", "the data has no schema id")]
    public async Task A_person_may_choose_it(ContentFormat format, string hex, string text, string? problem)
    {
        var value = (await ReadAsync(Convert.FromHexString(hex), format)).Value;

        Assert.Equal((text, problem), (value.Text, value.Problem));
    }

    [Fact]
    public async Task Long_text_is_cut_between_two_characters()
    {
        var value = (await ReadAsync(Encoding.UTF8.GetBytes("a" + string.Concat(Enumerable.Repeat("💐", 1_000))))).Value;

        Assert.True(value.IsCut);
        Assert.Equal("a" + string.Concat(Enumerable.Repeat("💐", (RecordRow.MaxLetters - 1) / 2)), value.Text);
    }

    [Fact]
    public async Task A_value_of_ten_megabytes_is_cut_for_the_browser()
    {
        var topic = new FakeTopic(partitions: 1);
        topic[0].Append(batch => batch.Append(0, null, [.. "["u8, .. Enumerable.Repeat((byte)' ', 10_000_000), .. "]"u8]));

        var detail = await topic.Scanner().FindAsync("orders", 0, 0);

        Assert.Equal((10_000_002, true, RecordDetail.MaxLetters), (detail!.Value.Bytes, detail.Value.IsCut, detail.Value.Text.Length));
    }

    [Fact]
    public async Task A_committed_offset_is_read_by_its_schema()
    {
        var record = new CoordinatorRecord(
            new OffsetCommitKey { Group = "billing", Topic = "orders", Partition = 3 }, new OffsetCommitValue { Offset = 9007199254740993 }, 3);
        var topic = new FakeTopic(partitions: 1);
        topic[0].Append(batch => batch.Append(0, CoordinatorRecordCodec.EncodeKey(record), CoordinatorRecordCodec.EncodeValue(record)));

        var page = await topic.Scanner().ReadAsync(new ScanRequest(InternalTopics.ConsumerOffsets, ScanStart.Newest), RecordRow.With());

        Assert.Equal(("""{"group":"billing","topic":"orders","partition":3}""", "OffsetCommitKey"), (page.Items[0].Key.Text, page.Items[0].Key.Format));
        Assert.Contains("\"offset\":9007199254740993", page.Items[0].Value.Text, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("4445" + "0000019c1310e400", "DE @ 2026-01-31T08:00:00Z", "text, time window")]
    [InlineData("0000002a" + "0000019c1310e400", "42 @ 2026-01-31T08:00:00Z", "int32, time window")]
    [InlineData("4445" + "0000019c1310e400" + "00000000", "DE @ 2026-01-31T08:00:00Z", "text, time window")]
    [InlineData("4445" + "0000019c1310e5f4" + "0000019c1310e400",
        "DE @ 2026-01-31T08:00:00Z/2026-01-31T08:00:00.5Z", "text, session window")]
    [InlineData("0000019c1310e400", "1769846400000", "int64")]
    [InlineData("4445" + "0000000000000001", "44450000000000000001", "binary")]
    public async Task A_windowed_key_is_shown_with_its_window(string hex, string text, string format)
    {
        var topic = new FakeTopic(partitions: 1);
        topic[0].Append(batch => batch.Append(0, Convert.FromHexString(hex), null));

        var page = await topic.Scanner().ReadAsync(new ScanRequest("orders", ScanStart.Newest), RecordRow.With());

        Assert.Equal((text, format), (page.Items[0].Key.Text, page.Items[0].Key.Format));
    }

    private static async Task<RecordRow> ReadAsync(byte[] value, ContentFormat format = ContentFormat.Auto)
    {
        var topic = new FakeTopic(partitions: 1);
        topic[0].Append(batch => batch.Append(0, null, value));
        var request = new ScanRequest("orders", ScanStart.Newest) { Formats = new ContentFormats(default, format) };
        return Assert.Single((await topic.Scanner().ReadAsync(request, RecordRow.With())).Items);
    }
}
