using System.Globalization;
using System.Text.Json;
using Platform.Dashboard.Records;
using Platform.Dashboard.Records.Export;
using Platform.Dashboard.Records.Reading;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Export;

/// <summary>Files that other programs read.</summary>
public sealed class ExportTests
{
    private readonly FakeTopic _topic = new(partitions: 1);

    [Fact]
    public async Task Json_keeps_numbers_and_says_what_is_no_text()
    {
        Append("""{"id":9007199254740993,"price":1.10}"""u8.ToArray(), new RecordHeader("source", "shop"u8.ToArray()));
        Append([0xff, 0xfe]);
        Append(null);

        Assert.Equal("""
            [
            {"partition":0,"offset":0,"timestamp":1000,"key":"k","value":{"id":9007199254740993,"price":1.10},"headers":[{"name":"source","value":"shop"}]},
            {"partition":0,"offset":1,"timestamp":1000,"key":"k","valueBase64":"//4=","headers":[]},
            {"partition":0,"offset":2,"timestamp":1000,"key":"k","value":null,"headers":[]}
            ]

            """, await ExportAsync("json"));
    }

    [Fact]
    public async Task Json_with_spaces_is_readable_and_has_its_original_bytes()
    {
        Append("""{"id": 1}"""u8.ToArray());

        Assert.Contains("""
            "value":{"id":1},"valueBase64":"eyJpZCI6IDF9","valueChecksum":
            """, await ExportAsync("ndjson"), StringComparison.Ordinal);
    }

    [Fact]
    public async Task Half_an_emoji_stays_half_an_emoji()
    {
        Append(Encoding.UTF8.GetBytes("""{"cut": "ok \ud83d", "line": "a\nb"}"""));

        var line = await ExportAsync("ndjson");

        Assert.Contains("""{"cut":"ok \ud83d","line":"a\nb"}""", line, StringComparison.Ordinal);
        using var _ = JsonDocument.Parse(line);
    }

    [Fact]
    public async Task Csv_has_quotes_where_they_must_be_and_fields_as_columns()
    {
        Append("""{"name": "Ada, \"the\" first", "sum": "=1+1", "delta": -5}"""u8.ToArray());

        var lines = (await ExportAsync("csv", "value.name", "value.sum", "value.delta")).Split("\r\n");

        Assert.Equal("partition,offset,timestamp,key,value,headers,value.name,value.sum,value.delta", lines[0]);
        Assert.StartsWith("0,0,1970-01-01T00:00:01.000Z,k,", lines[1], StringComparison.Ordinal);
        Assert.EndsWith(",\"Ada, \"\"the\"\" first\",'=1+1,-5", lines[1], StringComparison.Ordinal);
        Assert.Equal("", lines[2]);
    }

    [Theory]
    [InlineData("=cmd|' /C calc'!A0", "'=cmd|' /C calc'!A0")]
    [InlineData("@SUM(A1,A2)", "\"'@SUM(A1,A2)\"")]
    [InlineData("+49 30 1", "'+49 30 1")]
    [InlineData("-1+1", "'-1+1")]
    [InlineData("-1.5e3", "-1.5e3")]
    [InlineData("\t=1", "'\t=1")]
    [InlineData("a=1", "a=1")]
    [InlineData("", "")]
    public void Text_that_a_spreadsheet_would_run_stays_text(string text, string cell) => Assert.Equal(cell, CsvExport.Cell(text));

    [Fact]
    public async Task Everything_is_written_page_by_page_up_to_the_limit()
    {
        for (var i = 0; i < 50; i++)
            _topic.Append(0, 1, [.. Enumerable.Range(0, 50).Select(record => string.Create(CultureInfo.InvariantCulture, $"{i}-{record}"))]);

        Assert.Equal(2_500, Lines(await ExportAsync("ndjson", long.MaxValue)).Length);
        Assert.Equal(1_234, Lines(await ExportAsync("ndjson", maxRecords: 1_234)).Length);
    }

    [Fact]
    public async Task Nothing_found_is_still_a_whole_file()
    {
        Assert.Equal("[\n\n]\n", await ExportAsync("json"));
        Assert.Equal("", await ExportAsync("ndjson"));
        Assert.Equal("partition,offset,timestamp,key,value,headers\r\n", await ExportAsync("csv"));
    }

    [Theory]
    [InlineData("00000003", "3")]
    [InlineData("0000000000003039", "12345")]
    [InlineData("000102", "0x000102")]
    public async Task Binary_headers_are_readable(string hex, string shown)
    {
        Append(null, new RecordHeader("original", Convert.FromHexString(hex)));

        using var export = JsonDocument.Parse(await ExportAsync("json"));

        Assert.Equal(shown, export.RootElement[0].GetProperty("headers")[0].GetProperty("value").GetString());
    }

    [Theory]
    [InlineData(true)]
    [InlineData(false)]
    public async Task An_export_fails_if_a_partition_is_offline_or_cannot_be_read(bool isOffline)
    {
        Append(null);
        if (isOffline)
            _topic.Leaderless.Add(0);
        else
            _topic[0].Error = ErrorCode.CorruptMessage;

        var error = await Assert.ThrowsAsync<KafkaException>(() => ExportAsync("csv"));

        Assert.Contains("orders-0 cannot be read", error.Message, StringComparison.Ordinal);
    }

    private static string[] Lines(string file) => file.Split('\n', StringSplitOptions.RemoveEmptyEntries);

    private void Append(byte[]? value, params RecordHeader[] headers) =>
        _topic[0].Append(batch => batch.Append(1_000, "k"u8.ToArray(), value, headers));

    private Task<string> ExportAsync(string format, params string[] columns) => ExportAsync(format, long.MaxValue, columns);

    private async Task<string> ExportAsync(string format, long maxRecords, params string[] columns)
    {
        var file = new MemoryStream();
        await new RecordExport(_topic.Scanner()).WriteAsync(new ScanRequest("orders", ScanStart.Oldest),
            ExportFormat.Find(format, [.. columns.Select(FieldPath.Parse)])!, maxRecords, file, default);
        return Encoding.UTF8.GetString(file.ToArray());
    }
}
