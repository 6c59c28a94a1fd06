using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.Codecs;

/// <summary>Values of logical types as people write them become what Avro's readers take for the same.</summary>
public sealed class AvroLogicalTextTests
{
    private const string Money = """{"type":"record","name":"R","fields":[{"name":"v","type":"""
        + """{"type":"bytes","logicalType":"decimal","precision":6,"scale":2}}]}""";
    private const string Fixed = """{"type":"fixed","name":"F","size":4,"logicalType":"decimal","precision":6,"scale":2}""";

    private static string Encode(string schema, string json) => Convert.ToHexString(CodecText.AvroSchema(schema).Encode(json));

    [Theory]
    [InlineData(Money, """{"v":"12.34"}""", "0404D2")]
    [InlineData(Money, """{"v":12.34}""", "0404D2")]
    [InlineData(Money, """{"v":12}""", "0404B0")]
    [InlineData(Money, """{"v":"-0.01"}""", "02FF")]
    [InlineData(Money, """{"v":"\u0004Ò"}""", "0404D2")]
    [InlineData(Fixed, "\"-12.34\"", "FFFFFB2E")]
    [InlineData("""{"type":"int","logicalType":"date"}""", "\"1970-01-03\"", "04")]
    [InlineData("""{"type":"int","logicalType":"time-millis"}""", "\"00:00:01\"", "D00F")]
    [InlineData("""{"type":"long","logicalType":"timestamp-millis"}""", "\"1970-01-01T01:00:01+01:00\"", "D00F")]
    [InlineData("""{"type":"long","logicalType":"timestamp-micros"}""", "\"1970-01-01T00:00:00.001Z\"", "D00F")]
    [InlineData("""{"type":"long","logicalType":"local-timestamp-millis"}""", "\"1970-01-01T00:00:01\"", "D00F")]
    [InlineData("""{"type":"fixed","name":"U","size":16,"logicalType":"uuid"}""", "\"00112233-4455-6677-8899-aabbccddeeff\"",
        "00112233445566778899AABBCCDDEEFF")]
    public void A_value_is_written_as_the_schema_says(string schema, string json, string hex) => Assert.Equal(hex, Encode(schema, json));

    [Theory]
    [InlineData(Money, """{"v":"12.345"}""", "more than the 2 decimals")]
    [InlineData(Money, """{"v":"12345.67"}""", "more than the 6 digits")]
    [InlineData("""{"type":"int","logicalType":"date"}""", "\"yesterday\"", "is expected")]
    [InlineData("""{"type":"long","logicalType":"timestamp-millis"}""", "\"1970-01-01T00:00:01\"", "is expected")]
    [InlineData("\"long\"", "\"1970-01-01T00:00:01Z\"", "is expected")]
    public void What_does_not_fit_is_refused(string schema, string json, string reason) => Assert.Contains(reason,
        Assert.Throws<DataMismatchException>(() => Encode(schema, json)).Message, StringComparison.Ordinal);
}
