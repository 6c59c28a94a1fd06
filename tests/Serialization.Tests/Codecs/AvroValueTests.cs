using Platform.Serialization.Mapping;
using Platform.Serialization.Values;
using static Platform.Serialization.Tests.Codecs.CodecText;

namespace Platform.Serialization.Tests.Codecs;

/// <summary>An Avro value is stored exactly, or it is rejected.</summary>
public sealed class AvroValueTests
{
    private static string Price(int precision) =>
        $$$"""{"type":"record","name":"R","fields":[{"name":"v","type":{"type":"bytes","logicalType":"decimal","precision":{{{precision}}},"scale":2}}]}""";

    [Theory]
    [InlineData(6, "\"100\"", "100.00")]
    [InlineData(18, "100", "100.00")]
    [InlineData(18, "\"100.0\"", "100.00")]
    [InlineData(18, "1.5e2", "150.00")]
    [InlineData(18, "\"\\u0000100\"", "32236.00")]
    [InlineData(60, "1234567890123456789012345678901234567890.12", "1234567890123456789012345678901234567890.12")]
    public void A_decimal_with_one_meaning_is_stored_as_that_number(int precision, string json, string stored)
    {
        var codec = AvroSchema(Price(precision));

        Assert.Equal(stored, codec.Read(codec.Encode($$"""{"v":{{json}}}"""))["v"].ToString());
    }

    [Theory]
    [InlineData("100")]
    [InlineData("5")]
    [InlineData("-5")]
    [InlineData("12,50")]
    [InlineData("1,234.50")]
    [InlineData("1 000")]
    [InlineData("1e3")]
    [InlineData("$5")]
    [InlineData(".5")]
    [InlineData("")]
    public void A_string_that_could_be_a_number_or_bytes_is_rejected(string text) =>
        Assert.Contains("number", AvroSchema(Price(precision: 30)).Rejection($$"""{"v":"{{text}}"}"""), StringComparison.Ordinal);

    [Fact]
    public void Every_small_decimal_can_be_written_again_as_it_was_read()
    {
        var codec = AvroSchema(Price(precision: 6));
        for (var cents = -300; cents < 20_000; cents++)
        {
            var bytes = codec.Write(new StructValue(codec.Type, new BigDecimal(cents, 2)));

            Assert.Equal(bytes, codec.Encode(codec.Decode(bytes)));
        }
    }

    [Theory]
    [InlineData("long", "timestamp-nanos", "\"2026-02-01T00:00:00.123456789Z\"", "1769904000123456789")]
    [InlineData("long", "timestamp-millis", "\"1969-12-31T23:59:59.999Z\"", "-1")]
    [InlineData("long", "local-timestamp-micros", "\"1970-01-01T00:00:00.000001\"", "1")]
    [InlineData("long", "time-micros", "\"23:59:59.999999\"", "86399999999")]
    [InlineData("int", "date", "\"0001-01-01\"", "-719162")]
    [InlineData("long", "timestamp-millis", "9223372036854775807", "9223372036854775807")]
    public void A_time_is_ISO_8601_in_plain_JSON_and_a_number_in_Avros_encoding(string type, string logicalType, string plain, string number)
    {
        var codec = AvroSchema($$"""{"type":"{{type}}","logicalType":"{{logicalType}}"}""");

        Assert.Equal(number, codec.Decode(codec.Encode(plain)));
        Assert.Equal(plain, codec.Decode(codec.Encode(number), JsonStyle.Plain));
    }

    [Theory]
    [InlineData("""{"type":"long","logicalType":"timestamp-millis"}""", "\"2026-02-01T00:00:00.0001Z\"", "more precise than the milliseconds")]
    [InlineData("""{"type":"long","logicalType":"timestamp-nanos"}""", "\"2300-01-01T00:00:00Z\"", "outside the range")]
    [InlineData("""{"type":"long","logicalType":"timestamp-millis"}""", "\"01.02.2026 00:00 +00:00\"", "2026-01-31T08:30:15Z")]
    [InlineData("""{"type":"int","logicalType":"time-millis"}""", "86400000", "a time of day")]
    [InlineData("""{"type":"string","logicalType":"uuid"}""", "\"order-1\"", "a UUID")]
    [InlineData("\"float\"", "1e39", "range of a float")]
    [InlineData("\"long\"", "1.5", "64-bit integer")]
    [InlineData("\"string\"", "\"\\ud800\"", "surrogate")]
    [InlineData("""{"type":"map","values":"int"}""", """{"a":1,"a":2}""", "given twice")]
    [InlineData("""{"type":"array","items":{"type":"map","values":"int"}}""", """[{},{"a":true}]""", "(at /1/a)")]
    public void A_value_that_would_change_is_rejected_with_its_cause(string schema, string json, string cause) =>
        Assert.Contains(cause, AvroSchema(schema).Rejection(json), StringComparison.Ordinal);

    [Theory]
    [InlineData("""["float","long"]""", "16777217", """{"long":16777217}""")]
    [InlineData("""["float","double"]""", "0.1", """{"double":0.1}""")]
    [InlineData("""["long","string"]""", "\"5\"", """{"string":"5"}""")]
    [InlineData("""["int","long"]""", """{"long":5}""", """{"long":5}""")]
    public void Plain_JSON_takes_the_branch_that_keeps_the_value(string schema, string plain, string named)
    {
        var codec = AvroSchema(schema);
        var bytes = codec.Encode(plain, JsonStyle.Plain);

        Assert.Equal(named, codec.Decode(bytes));
        Assert.Equal(plain, codec.Decode(bytes, JsonStyle.Plain));
    }

    [Fact]
    public void Plain_JSON_may_omit_fields_that_have_a_default_or_are_nullable()
    {
        var codec = AvroSchema("""
            {"type":"record","name":"R","fields":[{"name":"a","type":["int","null"],"default":7},{"name":"b","type":["null","int"]},
              {"name":"c","type":{"type":"bytes","logicalType":"decimal","precision":4,"scale":2},"default":"1"}]}
            """);

        Assert.Equal("""{"a":7,"b":null,"c":0.49}""", codec.RoundTrip("{}", JsonStyle.Plain));
    }

    [Fact]
    public void A_struct_of_another_schema_is_written_by_field_name()
    {
        var source = ProtobufSchema("""syntax = "proto3"; message M { string name = 1; uint32 id = 2; }""");
        var target = AvroSchema("""{"type":"record","name":"R","fields":[{"name":"id","type":"long"},{"name":"name","type":["null","string"]}]}""");

        var bytes = target.Write(source.Read(source.Encode("""{"name":"a","id":7}""")));

        Assert.Equal("""{"id":7,"name":{"string":"a"}}""", target.Decode(bytes));
    }

    [Fact]
    public void A_field_that_the_source_left_at_its_default_is_written_with_that_default()
    {
        var source = ProtobufSchema("""syntax = "proto3"; message M { uint32 id = 1; }""");
        var target = AvroSchema("""{"type":"record","name":"R","fields":[{"name":"id","type":"long","default":-1}]}""");

        Assert.Equal("""{"id":0}""", target.Decode(target.Write(source.Read(source.Encode("{}")))));
    }
}
