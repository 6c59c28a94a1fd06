using Platform.Serialization.Codecs;
using Platform.Serialization.Mapping;
using Platform.Serialization.Tests.Codecs;
using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.RoundTrips;

/// <summary>Random values of random schemas, by seed. COMPATIBILITY_CASES raises the number of cases.</summary>
public sealed class RoundTripPropertyTests
{
    private static readonly JsonStyle Quoted = JsonStyle.Plain with { QuotesInt64 = true, QuotesDecimals = true };

    [Theory]
    [InlineData("AVRO")]
    [InlineData("PROTOBUF")]
    [InlineData("JSON")]
    public void A_value_survives_the_way_to_bytes_to_JSON_and_back_to_bytes(string format) => ForEachCase(format, (_, codec, value) =>
    {
        var bytes = codec.Write(value);

        Assert.Equal(value, codec.Read(bytes));
        foreach (var style in (JsonStyle[])[codec.NativeStyle, JsonStyle.Plain, Quoted])
        {
            var again = codec.Encode(codec.Decode(bytes, style), style);
            Assert.Equal(value, codec.Read(again));
            Assert.Equal(codec.Decode(bytes), codec.Decode(again));
        }
    });

    [Fact]
    public void Apache_Avro_reads_the_same_values_from_our_bytes() =>
        ForEachCase("AVRO", (schema, codec, value) => Assert.Equal(value, ApacheAvroOracle.Read(schema, codec.Write(value), codec.Type)));

    [Fact]
    public void Google_Protobuf_reads_the_same_values_from_our_bytes() =>
        ForEachCase("PROTOBUF", (schema, codec, value) => Assert.Equal(value, GoogleProtobufOracle.Read(schema, codec.Write(value)[1..], codec.Type)));

    [Theory]
    [InlineData("AVRO")]
    [InlineData("PROTOBUF")]
    [InlineData("JSON")]
    public void Corrupt_bytes_are_read_or_rejected_with_a_mismatch(string format) => ForEachCase(format, (schema, codec, value) =>
    {
        var bytes = codec.Write(value);
        var random = new Random(schema.Length + bytes.Length);
        if (bytes.Length > 0)
            bytes[random.Next(bytes.Length)] = (byte)random.Next(256);

        var error = Record.Exception(() => (codec.Read(bytes), codec.Decode(bytes), codec.Decode(bytes, JsonStyle.Plain)));

        Assert.True(error is null or DataMismatchException, error?.ToString());
    });

    private static void ForEachCase(string format, Action<string, SchemaCodec, Value> check)
    {
        for (var seed = 0; seed < PropertyCases.Count / 25; seed++)
        {
            var random = new Random(seed);
            var schemas = new RandomSchemas(random);
            var schema = format switch { "AVRO" => schemas.Avro(), "PROTOBUF" => schemas.Protobuf(), _ => schemas.Json() };
            var codec = SchemaCodec.Parse(format, schema);
            var value = new RandomValues(random).Next(codec.Type);
            if (Record.Exception(() => check(schema, codec, value)) is { } error)
                Assert.Fail($"seed {seed}: {error}\nschema: {schema}\nvalue: {value}");
        }
    }
}
