using Platform.Serialization.Codecs;
using Platform.Serialization.Mapping;
using Platform.Serialization.Values;
using static Platform.Serialization.Tests.Codecs.CodecText;

namespace Platform.Serialization.Tests.Codecs;

/// <summary>Small input cannot cost much time or memory, and each limit is named in its error.</summary>
public sealed class ValueLimitTests
{
    [Fact]
    public void Nesting_is_limited_to_128_levels()
    {
        var codec = AvroSchema("""{"type":"record","name":"R","fields":[{"name":"r","type":["null","R"]}]}""");
        static string Nested(int levels) => $"{string.Concat(Enumerable.Repeat("{\"r\":", levels))}null{new string('}', levels)}";

        Assert.Equal(Nested(128), codec.RoundTrip(Nested(128), JsonStyle.Plain));
        Assert.Contains("limit of 128 levels", codec.Rejection(Nested(129), JsonStyle.Plain), StringComparison.Ordinal);
    }

    [Fact]
    public void Items_without_bytes_are_limited()
    {
        var codec = AvroSchema("""{"type":"array","items":"null"}""");

        var error = Assert.Throws<DataMismatchException>(() => codec.Read(Convert.FromHexString("FEFFFFFF0700")));

        Assert.Contains("limit of 1000000 values", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public void Defaults_that_multiply_are_limited()
    {
        var schema = $$"""{"type":"record","name":"R0","fields":[{"name":"a","type":"string","default":"{{new string('x', 1_000)}}"}]}""";
        for (var level = 1; level <= 40; level++)
        {
            schema = $$$"""
                {"type":"record","name":"R{{{level}}}","fields":[{"name":"a","type":{{{schema}}},"default":{}},
                  {"name":"b","type":"R{{{level - 1}}}","default":{}}]}
                """;
        }

        Assert.Contains("limit of 16777216 bytes", AvroSchema(schema).Rejection("{}", JsonStyle.Plain), StringComparison.Ordinal);
    }

    [Fact]
    public void Attempts_at_nested_union_branches_are_limited()
    {
        var codec = AvroSchema("""
            {"type":"record","name":"A","fields":[{"name":"x","type":["A",{"type":"record","name":"B","fields":[{"name":"x","type":["A","B"]}]}]}]}
            """);

        var cause = codec.Rejection($"{string.Concat(Enumerable.Repeat("{\"x\":", 60))}1{new string('}', 60)}", JsonStyle.Plain);

        Assert.Contains("name the branches", cause, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("1e150001", "limit of 150000 digits")]
    [InlineData("1e149999", "more than the 10 digits")]
    [InlineData("1e-149999", "more than the 2 decimals")]
    public void A_huge_exponent_is_rejected(string number, string cause) => Assert.Contains(
        cause, AvroSchema("""{"type":"bytes","logicalType":"decimal","precision":10,"scale":2}""").Rejection(number), StringComparison.Ordinal);

    [Fact]
    public void Empty_messages_of_a_wide_type_take_no_memory_for_its_fields()
    {
        var fields = string.Concat(Enumerable.Range(1, 5_000).Select(number => $"int32 f{number} = {number};"));
        var codec = ProtobufSchema($$"""syntax = "proto3"; message M { repeated Wide items = 1; } message Wide { {{fields}} }""");
        var bytes = codec.Encode($$"""{"items":[{{string.Join(',', Enumerable.Repeat("{}", 1_000))}}]}""");

        var before = GC.GetAllocatedBytesForCurrentThread();
        Assert.Equal(1_000, codec.Read(bytes)["items"].AsArray().Length);

        Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 1_000_000);
    }

    [Fact]
    public void A_long_chain_of_types_does_not_overflow_the_stack()
    {
        var messages = string.Concat(Enumerable.Range(0, 20_000).Select(index => $"message M{index} {{ M{index + 1} m = 1; }}"));

        var codec = SchemaCodec.Parse("PROTOBUF", $"syntax = \"proto3\"; {messages} message M20000 {{}}");

        Assert.Equal("""{"m":{}}""", codec.RoundTrip("""{"m":{}}"""));
    }
}
