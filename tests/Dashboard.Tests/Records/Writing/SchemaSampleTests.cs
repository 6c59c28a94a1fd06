using System.Text.Json;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Writing;
using Platform.Serialization.Codecs;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Tests.Records.Writing;

public sealed class SchemaSampleTests
{
    private static readonly DateTimeOffset Now = new(2026, 1, 31, 8, 0, 0, 123, TimeSpan.Zero);

    [Theory]
    [InlineData("\"string\"", "\"example\"")]
    [InlineData("""{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}""", "12.34")]
    [InlineData("""{"type":"fixed","name":"Small","size":1,"logicalType":"decimal","precision":2,"scale":2}""", "0.01")]
    [InlineData("""{"type":"long","logicalType":"timestamp-millis"}""", "\"2026-01-31T08:00:00Z\"")]
    [InlineData("""{"type":"long","logicalType":"local-timestamp-micros"}""", "\"2026-01-31T08:00:00\"")]
    [InlineData("""{"type":"int","logicalType":"date"}""", "\"2026-01-31\"")]
    [InlineData("""{"type":"int","logicalType":"time-millis"}""", "\"08:00:00\"")]
    [InlineData("""{"type":"fixed","name":"Hash","size":3}""", "\"xxx\"")]
    [InlineData("""{"type":"enum","name":"State","symbols":["NEW","PAID"]}""", "\"NEW\"")]
    [InlineData("""["null",{"type":"map","values":{"type":"array","items":"float"}}]""", """{"example":[1.5]}""")]
    [InlineData("""{"type":"record","name":"Node","fields":[{"name":"next","type":["Node","null"]}]}""", """{"next":{"next":null}}""")]
    [InlineData("""{"type":"record","name":"Tree","fields":[{"name":"children","type":{"type":"array","items":"Tree"}}]}""",
        """{"children":[{"children":[]}]}""")]
    public void Avro(string schema, string expected) => AssertSample("AVRO", schema, expected);

    [Theory]
    [InlineData("message Order { int64 order_id = 1; repeated string tags = 2; map<int32, bool> flags = 3; bytes raw = 4; }",
        """{"order_id":"1","tags":["example"],"flags":{"1":true},"raw":"ZXhhbXBsZQ=="}""")]
    [InlineData("message Payment { oneof method { string card = 1; string iban = 2; } }", """{"card":"example"}""")]
    [InlineData("message Node { Node next = 1; }", """{"next":{}}""")]
    [InlineData("""import "google/protobuf/timestamp.proto"; message Event { google.protobuf.Timestamp at = 1; }""", """{"at":"2026-01-31T08:00:00Z"}""")]
    [InlineData("""import "google/protobuf/any.proto"; message Event { google.protobuf.Any body = 1; }""", """{"body":{}}""")]
    public void Protobuf(string schema, string expected) => AssertSample("PROTOBUF", $"syntax = \"proto3\"; {schema}", expected);

    [Theory]
    [InlineData("""{"type":"string","enum":["new","paid"]}""", "\"new\"")]
    [InlineData("""{"type":"string","format":"date-time"}""", "\"2026-01-31T08:00:00Z\"")]
    [InlineData("""{"type":"string","maxLength":3}""", "\"exa\"")]
    [InlineData("""{"type":"string","pattern":"^[A-Z]{3}$","examples":["EUR"]}""", "\"EUR\"")]
    [InlineData("""{"type":"integer","exclusiveMinimum":100,"multipleOf":25}""", "125")]
    [InlineData("""{"type":"array","items":{"type":["null","boolean"]},"minItems":2}""", "[true,true]")]
    [InlineData("""{"oneOf":[{"type":"null"},{"properties":{"kind":{"const":"card"}},"type":"object"}]}""", """{"kind":"card"}""")]
    [InlineData("""{"allOf":[{"properties":{"a":{"type":"integer"}}},{"properties":{"b":{"type":"string"}}}]}""", """{"a":1,"b":"example"}""")]
    [InlineData("""{"type":"object","properties":{"id":{"type":"integer"},"code":{"type":"string","pattern":"^[0-9]+$"}}}""", """{"id":1}""")]
    [InlineData("""{"$ref":"#/definitions/n","definitions":{"n":{"type":"object","properties":{"next":{"$ref":"#/definitions/n"}}}}}""", """{"next":{}}""")]
    public void JsonSchema(string schema, string expected) => AssertSample("JSON", schema, expected);

    [Fact]
    public void A_sample_that_violates_a_pattern_names_the_field()
    {
        var sample = Sample("JSON", """{"type":"object","properties":{"code":{"type":"string","pattern":"^[0-9]+$"}},"required":["code"]}""");

        Assert.Equal("""{"code":"example"}""", sample.Json);
        Assert.Contains("/code", sample.Problem, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("AVRO", """{"type":"record","name":"Loop","fields":[{"name":"a","type":"Loop"},{"name":"b","type":"Loop"}]}""")]
    [InlineData("AVRO", """{"type":"fixed","name":"Huge","size":2000000000}""")]
    [InlineData("PROTOBUF", "syntax = \"proto3\"; enum State { NEW = 0; }")]
    [InlineData("JSON", """{"type":"object","properties":{"a":{"$ref":"#"},"b":{"$ref":"#"}},"required":["a","b"]}""")]
    public void A_schema_without_a_small_valid_record_reports_a_problem(string type, string schema) => Assert.NotNull(Sample(type, schema).Problem);

    private static SchemaSample Sample(string type, string schema) =>
        SchemaSample.Of(new RegisteredCodec(1, type, schema, SchemaCodec.Parse(type, schema)), Now, isIndented: false);

    private static void AssertSample(string type, string schema, string expected)
    {
        Assert.Equal(new SchemaSample(expected, null), Sample(type, schema));
        var codec = SchemaCodec.Parse(type, schema);
        Assert.NotEmpty(codec.FromJson(JsonElement.Parse(expected), RecordStyles.Of(codec)));
    }
}
