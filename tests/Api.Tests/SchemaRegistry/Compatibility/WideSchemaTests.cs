using System.Globalization;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;

namespace Platform.Api.Tests.SchemaRegistry.Compatibility;

/// <summary>Each of thousands of elements is found by its name or number: to compare each with each would take minutes.</summary>
public sealed class WideSchemaTests
{
    private const int Width = 5_000;

    private static string Join(string separator, int count, string element) => string.Join(separator,
        Enumerable.Range(1, count).Select(i => element.Replace("#", i.ToString(CultureInfo.InvariantCulture), StringComparison.Ordinal)));

    private static ISchemaModel Read(string type, int width)
    {
        var options = new ParseOptions(IsNew: true, Normalize: false);
        return type switch
        {
            "union" => new AvroLanguage().Read(
                "[" + Join(",", width, """{"type":"record","name":"R#","fields":[{"name":"a","type":"int"}]}""") + "]", [], options).Model,
            "record" => new AvroLanguage().Read("""{"type":"record","name":"R","fields":[""" + Join(
                ",", width, """{"name":"f#","type":"int","default":0}""") + "]}", [], options).Model,
            "oneOf" => new JsonSchemaLanguage().Read(
                """{"oneOf":[""" + Join(",", width, """{"properties":{"kind":{"const":#}},"required":["kind"]}""") + "]}", [], options).Model,
            "properties" => new JsonSchemaLanguage().Read("""{"type":"object","additionalProperties":false,"properties":{"""
                + Join(",", width, "\"p#\":{\"type\":\"string\"}") + "}}", [], options).Model,
            "messages" => new ProtobufLanguage().Read(Join(" ", width, "message M# { optional int32 a = 1; }"), [], options).Model,
            "fields" => new ProtobufLanguage().Read(
                "message M {" + Join(" ", width, "optional int32 f# = #;") + "}", [], options).Model,
            _ => new ProtobufLanguage().Read("enum E {" + Join(" ", width, "C# = #;") + "}", [], options).Model,
        };
    }

    [Theory]
    [InlineData("union")]
    [InlineData("record")]
    [InlineData("oneOf")]
    [InlineData("properties")]
    [InlineData("messages")]
    [InlineData("fields")]
    [InlineData("enum")]
    public void A_wide_schema_with_one_element_more_is_compared_quickly(string type) =>
        Assert.Empty(Read(type, Width + 1).ProblemsReading(Read(type, Width), CompatibilityPolicy.STRICT));

    [Theory]
    [InlineData("union")]
    [InlineData("oneOf")]
    [InlineData("messages")]
    public void A_comparison_ends_when_nobody_waits_for_it(string type) =>
        Assert.Throws<OperationCanceledException>(() => Read(type, 10)
            .ProblemsReading(Read(type, 10), CompatibilityPolicy.STRICT, new CancellationToken(canceled: true)));
}
