using Platform.Connect.Java;
using Platform.Connectors.Converters;

namespace Platform.Connectors.Tests.Converters;

public sealed class ConverterTests
{
    [Theory]
    [InlineData("decimal.format=BASE64")]
    [InlineData("decimal.format=NUMERIC")]
    public void Json_with_a_schema_preserves_every_type(string config)
    {
        var converter = Create<JsonConverter>(config);
        var bytes = converter.Serialize(Samples.AllTypes)!.Value.ToArray();

        // The second read takes the cached schema.
        Assert.Equal(Notation.Print(Samples.AllTypes), Notation.Print(converter.Deserialize(bytes)));
        Assert.Equal(Notation.Print(Samples.AllTypes), Notation.Print(converter.Deserialize(bytes)));
    }

    [Fact]
    public void Json_is_escaped_and_its_numbers_are_printed_as_in_Java()
    {
        var value = Value.FromArray("é\u0001\n😀", 1.0, 1e7, 0.00099, 0.1f, double.NaN);

        var bytes = Create<JsonConverter>("schemas.enable=false").Serialize(new(null, value));

        Assert.Equal("""["é\u0001\n\uD83D\uDE00",1.0,1.0E7,9.9E-4,0.1,"NaN"]""", Encoding.UTF8.GetString(bytes!.Value.Span));
    }

    [Theory]
    [InlineData("""{"schema":{"type":"int8"},"payload":300}""")]
    [InlineData("""{"schema":{"type":"int8"},"payload":1.5}""")]
    [InlineData("""{"schema":{"type":"int8"},"payload":1,"more":2}""")]
    [InlineData("""{"schema":{"type":"int8"},"payload":}""")]
    [InlineData("""{"schema":null,"payload":12345678901234567890}""")]
    [InlineData("""{"schema":null,"payload":"\ud800"}""")]
    [InlineData("""{"id":1}""")]
    public void Json_that_cannot_be_read_exactly_is_an_error_and_the_next_record_is_read(string json)
    {
        var converter = Create<JsonConverter>();
        var valid = """{"schema":{"type":"int8"},"payload":1}"""u8.ToArray();
        converter.Deserialize(valid);

        Assert.Throws<DataException>(() => converter.Deserialize(Encoding.UTF8.GetBytes(json)));
        Assert.Equal(new SchemaAndValue(Schema.Int8, 1), converter.Deserialize(valid));
    }

    [Fact]
    public void Deeply_nested_input_does_not_overflow_the_stack()
    {
        var brackets = Encoding.UTF8.GetBytes(new string('[', 100_000));

        Assert.Throws<DataException>(() => Create<JsonConverter>("schemas.enable=false").Deserialize(brackets));
        Assert.Equal(Schema.String, new SimpleHeaderConverter().ToConnectHeader("t", "h", brackets).Schema);
    }

    [Fact]
    public void Replacing_null_with_a_default_is_logged_once_and_can_be_disabled()
    {
        var log = new LogLines();
        var replacing = new JsonConverter();
        replacing.Configure(new PluginContext(Samples.Config("schemas.enable=false")) { Logger = log }, isKey: false);
        var keeping = Create<JsonConverter>("schemas.enable=false", "replace.null.with.default=false");

        replacing.Serialize(Samples.NullWithDefault);

        Assert.Equal("""{"status":"new"}"""u8, replacing.Serialize(Samples.NullWithDefault)!.Value.Span);
        Assert.Equal("""{"status":null}"""u8, keeping.Serialize(Samples.NullWithDefault)!.Value.Span);
        Assert.Contains("replace.null.with.default=false", Assert.Single(log.Lines));
    }

    [Theory]
    [InlineData("UTF-8", "C3A9")]
    [InlineData("UTF-16", "FEFF00E9")]
    [InlineData("windows-1252", "E9")]
    public void Strings_use_the_configured_encoding(string encoding, string hex)
    {
        var converter = Create<StringConverter>($"converter.encoding={encoding}");

        Assert.Equal(hex, Convert.ToHexString(converter.Serialize(SchemaAndValue.FromString("é"))!.Value.Span));
        Assert.Equal("é", converter.Deserialize(Convert.FromHexString(hex)).Value.AsString());
    }

    [Fact]
    public void Binary_data_is_not_corrupted_by_reading_it_as_text()
    {
        byte[] binary = [0xFF, 0];

        Assert.Throws<DataException>(() => Create<StringConverter>().Deserialize(binary));
        Assert.Equal(new SchemaAndValue(Schema.Bytes, binary), new SimpleHeaderConverter().ToConnectHeader("t", "h", binary));
    }

    [Fact]
    public void Numbers_are_big_endian_and_must_fit()
    {
        var converter = Create<ShortConverter>();

        Assert.Equal([0xFF, 0xFE], converter.Serialize(new(Schema.Int16, -2))!.Value.ToArray());
        Assert.Equal(-2, converter.Deserialize(new byte[] { 0xFF, 0xFE }).Value.AsInt64());
        Assert.Throws<DataException>(() => converter.Serialize(new(null, 40_000)));
        Assert.Throws<DataException>(() => converter.Deserialize(new byte[3]));
    }

    [Theory]
    [InlineData("128", SchemaType.Int16)]
    [InlineData("1.5", SchemaType.Float32)]
    [InlineData("3.14159265358979", SchemaType.Float64)]
    [InlineData("2024-02-03T10:00:00.000Z", SchemaType.Int64)]
    [InlineData("""{"a\"":[1,300]}""", SchemaType.Map)]
    [InlineData("12:30", SchemaType.String)]
    [InlineData("2024-02-30", SchemaType.String)]
    public void A_header_gets_the_smallest_type_that_keeps_its_text(string text, SchemaType type)
    {
        var converter = new SimpleHeaderConverter();

        var data = converter.ToConnectHeader("t", "h", Encoding.UTF8.GetBytes(text));

        Assert.Equal(type, data.Schema!.Type);
        Assert.Equal(text, Encoding.UTF8.GetString(converter.FromConnectHeader("t", new("h", data))!));
    }

    [Theory]
    [InlineData("yyyy-MM-dd'T'HH:mm:ss.SSSXXX", 1_735_603_199_999, "2024-12-30T23:59:59.999Z")]
    [InlineData("EEE MMM dd HH:mm:ss zzz yyyy", 0, "Thu Jan 01 00:00:00 UTC 1970")]
    [InlineData("YYYY-ww-u", 1_735_516_800_000, "2025-01-1")]
    [InlineData("yyyyMMdd", -12_219_379_200_000, "15821004")]
    public void Dates_are_formatted_and_parsed_as_in_Java(string pattern, long milliseconds, string text)
    {
        var format = new SimpleDateFormat(pattern);

        Assert.Equal(text, format.Format(milliseconds));
        Assert.True(format.TryParse(text, currentYear: 2026, out var parsed));
        Assert.Equal(milliseconds, parsed);
    }

    private static T Create<T>(params string[] configs) where T : Converter, new()
    {
        var converter = new T();
        converter.Configure(new PluginContext(Samples.Config(configs)), isKey: false);
        return converter;
    }
}
