using Platform.Serialization.Values;
using static Platform.Serialization.Tests.Codecs.CodecText;

namespace Platform.Serialization.Tests.Codecs;

public sealed class JsonSchemaValueTests
{
    [Theory]
    [InlineData(@"^[a-z\_]+$", "order_id", "order-id")]
    [InlineData(@"^\d+$", "12", "١٢")]
    [InlineData(@"^\w+$", "e", "é")]
    [InlineData(@"^a$", "a", "a\n")]
    [InlineData(@"^\s$", "\u00a0", "\u0085")]
    [InlineData(@"^[\w-.]+$", "a-b.c", "a/b")]
    [InlineData(@"^[^\W\d]+$", "ab", "a1")]
    [InlineData(@"^.$", "😀", "\r")]
    [InlineData(@"^\p{Letter}+$", "é", "1")]
    [InlineData(@"^\u{1F600}+$", "😀😀", "a")]
    [InlineData(@"^[^]$", "\n", "")]
    [InlineData(@"^[$]\$$", "$$", "$")]
    [InlineData(@"\bcat\b", "écaté", "scat")]
    public void Patterns_have_their_ECMAScript_meaning(string pattern, string matching, string other)
    {
        var codec = JsonSchema(JsonSerializer.Serialize(new { type = "string", pattern }));

        Assert.Equal(matching, codec.Read(codec.Write(matching)).AsString());
        Assert.Contains("does not match", codec.Rejection(JsonSerializer.Serialize(other)), StringComparison.Ordinal);
    }

    [Fact]
    public void A_pattern_that_times_out_does_not_satisfy_not() => Assert.Contains(
        "limit of 100 ms", JsonSchema("""{"not":{"pattern":"^(a+)+$"}}""").Rejection($"\"{new string('a', 40)}!\""), StringComparison.Ordinal);

    [Fact]
    public void An_error_names_its_place_as_a_JSON_pointer() => Assert.Equal(
        "\"integer\" is expected, not \"x\" (at #/a/1)", JsonSchema("""{"properties":{"a":{"items":{"type":"integer"}}}}""").Rejection("""{"a":[1,"x"]}"""));

    [Fact]
    public void A_typed_value_keeps_exact_numbers_and_undeclared_properties()
    {
        const string Json = """{"price":0.10000000000000000000001,"note":{"a":null}}""";
        var codec = JsonSchema("""{"type":"object","properties":{"price":{"type":"number"},"count":{"type":"integer"}}}""");

        var value = codec.Read(codec.Encode(Json));

        Assert.Equal(BigDecimal.Parse("0.10000000000000000000001"), value["price"].AsDecimal());
        Assert.Equal(ValueKind.Absent, value["count"].Kind);
        Assert.Equal(Json, Encoding.UTF8.GetString(codec.Write(value)));
    }

    [Fact]
    public void Valid_data_that_its_type_cannot_hold_is_still_readable()
    {
        var codec = JsonSchema("""{"type":"integer"}""");

        Assert.Equal("100000000000000000000", codec.Read("100000000000000000000"u8.ToArray()).ToString());
        Assert.Throws<DataMismatchException>(() => codec.Read("1.5"u8.ToArray()));
    }
}
