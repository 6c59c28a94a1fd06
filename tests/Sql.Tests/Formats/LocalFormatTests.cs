using Platform.Client.Serialization;
using Platform.Sql.Formats;
using Platform.Sql.Types;

namespace Platform.Sql.Tests.Formats;

public class LocalFormatTests
{
    [Theory]
    [InlineData("a INT, b STRING", """{"x":{"a":[1]},"B":"é\n","a":"12"}""", """{"A":12,"B":"é\n"}""")]
    [InlineData("a INT, b INT", """{"a":1,"A":2,"a":3}""", """{"A":2,"B":null}""")]
    [InlineData("`a` INT, a INT, `b` INT", """{"a":1,"B":2}""", """{"a":1,"A":1,"b":null}""")]
    [InlineData("`É` INT, a INT", """{"é":1,"\u0061":2}""", """{"É":1,"A":2}""")]
    [InlineData("a BIGINT, b DOUBLE, c DOUBLE, d DOUBLE", """{"a":-1.9,"b":2,"c":1e10,"d":"NaN"}""", """{"A":-1,"B":2.0,"C":1.0E10,"D":"NaN"}""")]
    [InlineData("a DECIMAL(40,2)", """{"a":1234567890123456789012345678901234.5}""", """{"A":1234567890123456789012345678901234.50}""")]
    [InlineData("a STRING, b STRING", """{"a": { "x": [1, true] }, "b": 1.50}""", """{"A":"{\"x\":[1,true]}","B":"1.50"}""")]
    [InlineData("a TIMESTAMP, b DATE, c TIME", """{"a":"1970-01-01T01:00:01+01:00","b":"1970-01-03","c":5}""", """{"A":1000,"B":2,"C":5}""")]
    [InlineData("a MAP<STRING,INT>", """{"a":{"k":1,"K":null,"k":2}}""", """{"A":{"k":2,"K":null}}""")]
    [InlineData("a MAP<STRING,INT>", """{"a":[{"value":1,"key":"k"}]}""", """{"A":{"k":1}}""")]
    [InlineData("a INT", "\0\0\0\0\u0001{\"a\":1}", """{"A":1}""")]
    [InlineData("a INT", "null", "null")]
    public async Task Json_is_coerced_to_the_columns(string columns, string json, string row) =>
        Assert.Equal(row, await new TestRows("JSON", columns).ReadTextAsync(json));

    [Theory]
    [InlineData("JSON", "a INT", "", "not valid JSON")]
    [InlineData("JSON", "a INT", """{"a":1""", "not valid JSON")]
    [InlineData("JSON", "a INT", """{"a":1} {"a":2}""", "not valid JSON")]
    [InlineData("JSON", "a INT", "[1]", "an array does not fit")]
    [InlineData("JSON", "a INT", """{"a":3000000000}""", "3000000000 does not fit the type INTEGER (at /A)")]
    [InlineData("JSON", "a STRING", """{"a":"\ud800"}""", "not valid Unicode")]
    [InlineData("JSON", "a ARRAY<STRUCT<b BOOLEAN>>", """{"a":[{},{"b":1}]}""", "(at /A/1/B)")]
    [InlineData("JSON", "a DECIMAL(4,2)", """{"a":1.234}""", "does not fit")]
    [InlineData("JSON", "a DECIMAL(4,2)", """{"a":1e140000}""", "does not fit")]
    [InlineData("JSON", "a TIME", """{"a":-1}""", "does not fit")]
    [InlineData("DELIMITED", "a INT, b INT", "1", "has 1 fields")]
    [InlineData("DELIMITED", "a INT, b INT", "1,2,", "more fields")]
    [InlineData("DELIMITED", "a INT, b INT", "1,x", "(at /B)")]
    [InlineData("DELIMITED", "a STRING", "\"a", "no closing quote")]
    [InlineData("KAFKA", "a BIGINT", "123", "needs 8 bytes")]
    [InlineData("PROTOBUF_NOSR", "a STRING", "\n\u007fa", "PROTOBUF_NOSR")]
    public async Task Bad_record_fails_with_the_reason(string format, string columns, string text, string message)
    {
        var error = await Assert.ThrowsAsync<SerializationException>(() => new TestRows(format, columns).ReadTextAsync(text));

        Assert.Contains(message, error.Message);
        Assert.False(error.IsRetriable);
    }

    [Fact]
    public async Task Deeply_nested_json_is_a_bad_record() =>
        await Assert.ThrowsAsync<SerializationException>(() => new TestRows("JSON", "a STRING").ReadTextAsync("{\"a\":" + new string('[', 100_000)));

    [Fact]
    public async Task Unwrapped_column_stands_alone_and_its_null_is_a_null_record()
    {
        var rows = new TestRows(new FormatSpec("JSON") { IsWrapped = false }, TestRows.Columns("a ARRAY<INT>"));

        Assert.Equal("[1,null]", await rows.WriteTextAsync("""{"A":[1,null]}"""));
        Assert.Equal("""{"A":[2]}""", await rows.ReadTextAsync("[2]"));
        Assert.Null(await rows.WriteAsync("{}"));
    }

    [Theory]
    [InlineData("a INT, b INT, c STRING", """{"A":-1,"B":-2,"C":null}""", "\"-1\",-2,")]
    [InlineData("a STRING, b STRING, c STRING", """{"A":"x,y","B":"say \"hi\"","C":"z "}""", "\"x,y\",\"say \"\"hi\"\"\",\"z \"")]
    [InlineData("a DOUBLE, b DECIMAL(4,2), c BYTES, d BOOLEAN, e DATE", """{"A":1.0E10,"B":1.50,"C":"AQI=","D":true,"E":3}""", "1.0E10,1.50,AQI=,true,3")]
    public async Task Delimited_quotes_only_where_needed(string columns, string row, string line)
    {
        var rows = new TestRows("DELIMITED", columns);

        Assert.Equal(line, await rows.WriteTextAsync(row));
        Assert.Equal(row, await rows.ReadTextAsync(line + "\r\n"));
    }

    [Theory]
    [InlineData("KAFKA", "a INT", """{"A":-2}""", "FFFFFFFE")]
    [InlineData("KAFKA", "a BIGINT", """{"A":258}""", "0000000000000102")]
    [InlineData("KAFKA", "a DOUBLE", """{"A":1.0}""", "3FF0000000000000")]
    [InlineData("KAFKA", "a STRING", """{"A":"é"}""", "C3A9")]
    [InlineData("PROTOBUF_NOSR", "a INT, b STRING", """{"A":150,"B":"x"}""", "089601120178")]
    public async Task Binary_formats_have_their_standard_bytes(string format, string columns, string row, string hex)
    {
        var rows = new TestRows(format, columns);

        Assert.Equal(hex, Convert.ToHexString((await rows.WriteAsync(row))!));
        Assert.Equal(row, await rows.ReadAsync(Convert.FromHexString(hex)));
    }

    [Theory]
    [InlineData("XML", "a INT", false, "does not exist")]
    [InlineData("NONE", "a INT", true, "cannot hold the key column")]
    [InlineData("NONE", "a INT", false, "Only keys")]
    [InlineData("KAFKA", "a INT, b INT", true, "only one column")]
    [InlineData("KAFKA", "a BOOLEAN", true, "Set KEY_FORMAT")]
    [InlineData("DELIMITED", "a ARRAY<INT>", false, "Set VALUE_FORMAT")]
    [InlineData("JSON", "a STRUCT<b MAP<STRING,INT>>", true, "contains a MAP")]
    [InlineData("JSON", "a MAP<INT,INT>", false, "must be strings")]
    [InlineData("AVRO", "a ARRAY<STRUCT<`b c` INT>>", false, "`b c` is not a valid field name")]
    [InlineData("PROTOBUF", "a ARRAY<ARRAY<INT>>", false, "cannot hold these columns")]
    public void Format_rejects_columns_that_it_cannot_hold(string format, string columns, bool isKey, string message) =>
        Assert.Contains(message, Assert.Throws<SqlException>(() => RowFormats.Validate(new FormatSpec(format), TestRows.Columns(columns), isKey)).Message);

    [Fact]
    public void Format_rejects_the_options_of_other_formats()
    {
        var json = new FormatSpec("JSON");
        FormatSpec[] invalid =
        [
            json with { Delimiter = '|' }, json with { SchemaId = 1 }, json with { FullName = "a" }, json with { Nulls = ProtobufNulls.Wrapper },
            new("AVRO") { FullName = " " }, new("AVRO") { FullName = "a-b" }, new("DELIMITED") { Delimiter = '"' },
        ];

        Assert.All(invalid, format => Assert.Throws<SqlException>(() => RowFormats.Validate(format, TestRows.Columns("a INT"), isKey: false)));
    }

    [Fact]
    public void Internal_rows_keep_every_value_and_reject_damaged_bytes()
    {
        Value[] row =
        [
            Value.Null, true, long.MinValue, 1.5, BigDecimal.Parse("-123456789012345678901234567890.10"), "é", "", new byte[] { 1 }, Value.FromDays(-3),
            new TimeOnly(1, 2, 3, 4), DateTimeOffset.FromUnixTimeMilliseconds(-1), Value.FromArray(1, Value.FromMap(KeyValuePair.Create<Value, Value>("k", 2))),
        ];

        var bytes = BinaryRows.Instance.Write(row);

        Assert.Equal(row, BinaryRows.Instance.Read(bytes));
        Assert.Equal("04" + "0302" + "060261", Convert.ToHexString(BinaryRows.Instance.Write([1, "a"])));
        Assert.All(Enumerable.Range(0, bytes.Length), length => Assert.Throws<DataMismatchException>(() => BinaryRows.Instance.Read(bytes.AsSpan(0, length))));
    }
}
