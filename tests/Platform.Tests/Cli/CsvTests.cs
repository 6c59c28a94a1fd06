using System.Text;
using System.Text.Json;
using Platform.Commands;
using Platform.Commands.Producing;
using Platform.Commands.Producing.Csv;
using Platform.Serialization.Codecs;
using Platform.Serialization.Mapping;
using Platform.Serialization.Registry;

namespace Platform.Tests.Cli;

/// <summary>CSV as people and spreadsheets save it.</summary>
public sealed class CsvTests
{
    private const string Expected = """a={"id":"a","unit_price":1234.500,"note":"x, y"} 007={"id":"007","unit_price":1.250,"note":null}""";

    private static readonly SchemaCodec Avro = SchemaCodec.Parse("AVRO", """
        {"type": "record", "name": "Item", "fields": [{"name": "id", "type": "string"},
          {"name": "unit_price", "type": {"type": "bytes", "logicalType": "decimal", "precision": 9, "scale": 3}},
          {"name": "note", "type": ["null", "string"]}]}
        """);

    private static readonly CsvOptions Keyed = new() { KeyColumn = "id" };

    private readonly List<string> _warnings = [];

    [Theory]
    [InlineData("id,unit_price,note\na,1234.5,\"x, y\"\n007,1.250,\n")]
    [InlineData("\ufeffid;unit_price;note\r\na;1234,5;x, y\r\n007;1,250;")]
    [InlineData("id\tunit_price\tnote\ra\t1234.5\tx, y\r007\t1.25\t\r")]
    [InlineData("sep=;\nid;unit_price;note\na;1234,5;x, y\n007;1,25;\n")]
    [InlineData("Prices, January;;\n;;\nID ;Unit Price;Note\na;1234,50;x, y\n\n;;\n007;1,25;\n;;\n  \n")]
    [InlineData("# Exported: 31 Jan, 2026\nPrices\nnote,id,unitPrice,\n\"x, y\",a,\"1234,5\",\n,007,\"1,25\",\n")]
    [InlineData("id, unit_price, note\na, 1234.5, \"x, y\"\n007, 1.25, \n")]
    [InlineData(",,,\n,\"id\",\"unit_price\",\"note\"\n,\"a\",\"1.2345e3\",\"x, y\"\n,\"007\",\"1.25\",\"\"\n")]
    public async Task Variants_give_the_same_records(string csv) => Assert.Equal(Expected, await ReadAsync(csv, Keyed, Avro));

    [Fact]
    public async Task An_unnamed_column_is_addressed_by_its_number()
    {
        const string Pandas = ",a\n0,x\n1,y\n";

        Assert.Equal("""={"a":"x"} ={"a":"y"}""", await ReadAsync(Pandas, new() { IgnoredColumns = ["#1"] }));
        Assert.Equal("""0={"a":"x"} 1={"a":"y"}""", await ReadAsync(Pandas, new() { KeyColumn = "#1" }));
        Assert.StartsWith("""={"n":"0","b":"x"}""", await ReadAsync(Pandas, new() { RenamedColumns = [("#1", "n"), ("a", "b")] }));
        Assert.EndsWith("--ignore-column '#1'", (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(Pandas, new()))).Message);
        await Assert.ThrowsAsync<CommandException>(() => ReadAsync(Pandas, new() { IgnoredColumns = ["#3"] }));
    }

    [Theory]
    [InlineData("t", "f")]
    [InlineData("1", "0")]
    [InlineData("TRUE", "False")]
    [InlineData("Y", "no")]
    public async Task Booleans_are_read_as_databases_export_them(string yes, string no)
    {
        var schema = SchemaCodec.Parse("AVRO", """{"type": "record", "name": "R", "fields": [{"name": "ok", "type": "boolean"}]}""");

        Assert.Equal("""={"ok":true} ={"ok":false}""", await ReadAsync($"ok\n{yes}\n{no}\n", new(), schema));
    }

    [Fact]
    public async Task Other_encodings_give_the_same_text()
    {
        const string Csv = "name\nGröße €\n";
        var windows = InputText.FindEncoding("windows-1252");

        Assert.Equal("""={"name":"Größe €"}""", await ReadAsync([.. Encoding.Unicode.Preamble, .. Encoding.Unicode.GetBytes(Csv)], new()));
        Assert.Equal("""={"name":"Größe €"}""", await ReadAsync(windows.GetBytes(Csv), new(), encoding: windows));
        Assert.Equal("""={"name":"Größe €"}""", await ReadAsync(Encoding.UTF8.GetBytes("\ufeff" + Csv), new(), encoding: windows));
        var error = await Assert.ThrowsAsync<CommandException>(() => ReadAsync(windows.GetBytes(Csv), new()));
        Assert.Equal($"line 2: {InputError.NotUtf8}", error.Message);
    }

    [Theory]
    [InlineData("a,b\n007, 5\" disk \n", """={"a":"007","b":" 5\" disk "}""")]
    [InlineData("a,b\n\"1\r\n\n2\",\"\"\"\"\n", """={"a":"1\r\n\n2","b":"\""}""")]
    [InlineData("Report;\na;b\nx, y;z\n", """={"a":"x, y","b":"z"}""")]
    [InlineData("Report\n\na|b\n1|\n", """={"a":"1","b":""}""")]
    [InlineData("name\nx\ny\n", """={"name":"x"} ={"name":"y"}""")]
    [InlineData("a,b\n", "")]
    [InlineData("", "")]
    public async Task Without_a_schema_cells_stay_text(string csv, string expected) => Assert.Equal(expected, await ReadAsync(csv, new()));

    [Fact]
    public async Task Without_a_schema_a_decimal_comma_changes_only_on_request()
    {
        Assert.Equal("""={"a":"x,1","b":"1.5"}""", await ReadAsync("a;b\nx,1;1,5\n", new() { DecimalSeparator = ',' }));
        Assert.Empty(_warnings);
        Assert.Equal("""={"a":"x","b":"1,5"}""", await ReadAsync("a;b\nx;1,5\n", new()));
        Assert.Contains("line 2, column 'b': \"1,5\" seems to have a decimal comma", Assert.Single(_warnings));
    }

    [Fact]
    public async Task Skipped_titles_and_a_row_of_totals_are_reported()
    {
        await ReadAsync("Report,\na,b\nx,1\nTotal,1\n", new());

        Assert.Equal(
            ["the header row is on line 2; the lines above it are skipped", "line 4 looks like a row of totals, and is read like any other row"], _warnings);
    }

    [Fact]
    public async Task Options_decide_what_is_ambiguous()
    {
        var options = new CsvOptions { DecimalSeparator = ',', IgnoredColumns = ["remarks"] };

        Assert.Equal("""={"id":"a","unit_price":1.234,"note":null}""", await ReadAsync("id;unit_price;Remarks\na;1,234;b\n", options, Avro));
        Assert.Equal("no column fills the optional fields note", Assert.Single(_warnings));
        Assert.Equal("""={"land":"a","2026":"1"}""", await ReadAsync("x,y\nland,2026\na,1\n", new() { HeaderLine = 2 }));
        Assert.Equal("""={"name":"a, b"}""", await ReadAsync("name\na, b\n", new() { Delimiter = ';' }));
    }

    [Fact]
    public async Task The_delimiter_can_be_any_character() => Assert.Equal(
        """={"a":"x§y","b":"\u001F"}""", await ReadAsync("a§b\n\"x§y\"§\u001f\n", new() { Delimiter = '§' }));

    [Theory]
    [InlineData("id;unit_price\na;1,234\n", "line 2, column 'unit_price': \"1,234\" may have a decimal or a thousands separator")]
    [InlineData("id;unit_price\na;1.234\n", "line 2, column 'unit_price': \"1.234\" may have a decimal or a thousands separator")]
    [InlineData("id;unit_price\na;1.234\nb;0,5\n", "line 2, column 'unit_price': \"1.234\" contains '.'")]
    [InlineData("id,unit_price\na,\"1,234\"\nb,0.5\n", "line 2, column 'unit_price': \"1,234\" contains ','")]
    [InlineData("id;unit_price\na;1.234,5\n", "line 2, column 'unit_price': \"1.234,5\" has grouped digits")]
    [InlineData("id,unit_price\na,12,5\n", "line 2: cell 3 ('5') has no column name on line 1")]
    [InlineData("id,unit_price\n\"a\nb\",1\r\n\nc,#N/A\n", "line 5, column 'unit_price': a number such as 1234.5 is expected")]
    [InlineData("id,unit_price\na,\n", "line 2, column 'unit_price': the cell is empty")]
    [InlineData("id,unit_price\n,1\n", "line 2, column 'id': the key is empty")]
    [InlineData("id,unit_price\na\n", "line 2: the row has 1 cells")]
    [InlineData("id,unit_price\na,1\n\"b,2\nc,3\n", "line 3: a quoted cell has no closing quote")]
    [InlineData("id,unit_price\na,1\nid,unit_price\n", "line 3: the header row is repeated")]
    [InlineData("id,unit_price,remarks\n", "line 1: the schema has no field for the column 'remarks'")]
    [InlineData("id,unit_price,Unit Price\n", "line 1: the column 'Unit Price' appears twice")]
    [InlineData("id,note\n", "line 1: there is no column for the field 'unit_price'")]
    [InlineData("number,unit_price\n", "line 1: there is no column 'id'")]
    [InlineData("PK\x03\x04", "the input is a workbook")]
    public async Task A_message_names_the_line_and_the_cause(string csv, string expected) =>
        Assert.StartsWith(expected, (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(csv, Keyed, Avro))).Message);

    [Theory]
    [InlineData("a,1.5\nb,2\n", "does not look like a header row")]
    [InlineData("name\nx, y\nz, w\n", "may be a title or the header row")]
    [InlineData("a,b;c\n1,2;3\n", "the delimiter may be ',' or ';'")]
    public async Task An_ambiguous_layout_is_not_guessed(string csv, string expected) =>
        Assert.Contains(expected, (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(csv, new()))).Message);

    [Fact]
    public async Task Limits_are_named()
    {
        var unclosed = "a,b\n\"" + string.Concat(Enumerable.Repeat(new string('x', 1023) + "\n", (CsvSource.MaxRowBytes / 1024) + 200));
        var blank = new string('\n', CsvLayout.SampleLines) + "a,b\n";

        Assert.Contains("line 2: the row exceeds the limit of 4 MiB", (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(unclosed, new()))).Message);
        Assert.Contains("first 100 lines", (await Assert.ThrowsAsync<CommandException>(() => ReadAsync(blank, new()))).Message);
    }

    [Theory]
    [InlineData("PROTOBUF", """syntax = "proto3"; message M { int64 n = 1; bool ok = 2; repeated string tags = 3; optional double d = 4; }""")]
    [InlineData("JSON", """
        {"type": "object", "properties": {"n": {"type": "integer"}, "ok": {"type": "boolean"}, "tags": {"type": "array"}, "d": {"type": "number"}}}
        """)]
    public async Task Cells_get_the_types_of_every_schema_format(string type, string schema)
    {
        var codec = SchemaCodec.Parse(type, schema);

        Assert.Equal("""={"n":9007199254740993,"ok":true,"tags":["a"]}""", await ReadAsync("n;ok;tags;d\n9007199254740993;TRUE;[\"a\"];\n", new(), codec));
        var error = await Assert.ThrowsAsync<CommandException>(() => ReadAsync("n,ok\n9.0072E+15,true\n", new(), codec));
        Assert.Contains("may have lost digits", error.Message);
    }

    private static string ToJson(ReadOnlyMemory<byte> value, SchemaCodec? codec)
    {
        if (codec is null)
            return Encoding.UTF8.GetString(value.Span);
        using var stream = new MemoryStream();
        using (var writer = new Utf8JsonWriter(stream))
            codec.ToJson(value, writer, JsonStyle.Plain);
        return Encoding.UTF8.GetString(stream.ToArray());
    }

    private Task<string> ReadAsync(string csv, CsvOptions options, SchemaCodec? codec = null) => ReadAsync(Encoding.UTF8.GetBytes(csv), options, codec);

    private async Task<string> ReadAsync(byte[] csv, CsvOptions options, SchemaCodec? codec = null, Encoding? encoding = null)
    {
        var encoder = codec is null ? null : new SchemaEncoder(new RegisteredCodec(1, "", "", codec), tag: null, message: null);
        var input = await InputText.OpenAsync(new MemoryStream(csv), encoding, isJson: false, default);
        var source = new CsvSource(input, new SourceContext("topic", null, encoder, _warnings.Add), options);
        var records = new List<string>();
        while (await source.MoveNextAsync(default))
        {
            var record = await source.ConvertAsync(default);
            records.Add($"{Encoding.UTF8.GetString(record.Key.GetValueOrDefault().Span)}={ToJson(record.Value!.Value, codec)}");
        }
        return string.Join(' ', records);
    }
}
