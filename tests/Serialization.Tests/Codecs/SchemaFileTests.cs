using Platform.Serialization.Codecs;
using Platform.Serialization.Schemas;

namespace Platform.Serialization.Tests.Codecs;

/// <summary>Schema files as editors save them.</summary>
public sealed class SchemaFileTests
{
    private static readonly Dictionary<string, string> Files = new()
    {
        ["AVRO"] = "/* License */\n{\"type\":\"record\",\"name\":\"R\",\"fields\":[\n// in cents\n{\"name\":\"a\",\"type\":\"int\"}]}\n// end",
        ["PROTOBUF"] = "// License\nsyntax = \"proto3\";\nmessage M {\n  // in cents\n  int32 a = 1;\n}\n",
        ["JSON"] = "{\n\"properties\": {\"a\": {\"type\": \"integer\"}}\n}\n",
    };

    public static IEnumerable<object[]> Variants() =>
        from type in Files.Keys
        from lineEnding in (string[])["\n", "\r\n", "\r"]
        from mark in (bool[])[false, true]
        select new object[] { type, lineEnding, mark };

    [Theory]
    [MemberData(nameof(Variants))]
    public void Comments_line_endings_and_a_byte_order_mark_change_nothing(string type, string lineEnding, bool hasMark)
    {
        var codec = SchemaCodec.Parse(type, (hasMark ? "\ufeff" : "") + Files[type].ReplaceLineEndings(lineEnding));

        Assert.Equal("a", Assert.Single(codec.Type.Fields).Name);
    }

    [Theory]
    [InlineData("""{"type":"record","name":"R","fields":[{"name":"a","type":"int","aliases":"b"}]}""", "aliases")]
    [InlineData("""{"type":"record","name":"R","aliases":[1],"fields":[]}""", "aliases")]
    [InlineData("""{"type":"enum","name":"E","symbols":["A",1,"B"]}""", "symbols")]
    public void A_list_that_would_be_dropped_is_rejected(string schema, string member) => Assert.Contains(
        $"\"{member}\" must be an array of strings",
        Assert.ThrowsAny<SchemaParseException>(() => SchemaCodec.Parse("AVRO", schema)).Message, StringComparison.Ordinal);
}
