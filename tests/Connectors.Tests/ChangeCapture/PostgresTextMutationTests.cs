using Platform.Connectors.ChangeCapture.Postgres;

namespace Platform.Connectors.Tests.ChangeCapture;

public sealed class PostgresTextMutationTests
{
    private const int Mutations = 300;
    private const int NumericWithScale2 = (30 << 16) + 2 + 4;

    private static readonly string[] Fragments =
    [
        "\"", "\\", "{", "}", "[", ",", "=>", "NULL", "-", "+", ":", ".", "T", "Q", " BC", "\0", "\ud800", "infinity",
        "0", "2147483647", "99999999999999999999", "e999999999", "e-999999999", "e99999", new('-', 50_000),
    ];

    private static readonly (string, string)[][] Modes =
    [
        [],
        [("time.precision.mode", "isostring"), ("decimal.handling.mode", "string"), ("hstore.handling.mode", "map")],
        [("time.precision.mode", "connect"), ("decimal.handling.mode", "double"), ("interval.handling.mode", "string")],
    ];

    [Theory]
    [InlineData("int8", "-9223372036854775808")]
    [InlineData("float8", "-1.5e+300")]
    [InlineData("numeric", "-12345678901234567890.1200")]
    [InlineData("numeric", "12.50", NumericWithScale2)]
    [InlineData("money", "-$1,234.50")]
    [InlineData("varbit", "0010110011")]
    [InlineData("bytea", @"\x00ff")]
    [InlineData("date", "0044-03-15 BC")]
    [InlineData("time", "24:00:00")]
    [InlineData("timetz", "12:14:15.5-03:30")]
    [InlineData("timestamp", "12345-06-07 08:09:10.123456")]
    [InlineData("timestamptz", "2024-02-29 11:14:15.5+00")]
    [InlineData("interval", "P-1Y2M3DT4H5M-6.78S")]
    [InlineData("hstore", """ "a"=>"1\"", "a0"=>NULL """)]
    [InlineData("point", "(1.5,-2)")]
    [InlineData("vector", "[1,2.5]")]
    [InlineData("geometry", "0107000020E610000000000000")]
    [InlineData("_text", """[0:2]={a,"b,\"c",NULL}""")]
    [InlineData("_numeric", "{1.5,NULL,-2}", NumericWithScale2)]
    public Task Mutated_text_gives_a_value_or_a_conversion_error(string name, string valid, int modifier = -1)
    {
        var type = new PostgresType(name, modifier) { Item = name[0] == '_' ? new(name[1..], modifier) : null };
        return Task.Run(() => Check(type, valid.Trim())).WaitAsync(TimeSpan.FromMinutes(2));
    }

    [Fact]
    public void A_mutated_row_of_COPY_gives_its_columns_or_a_format_error()
    {
        const string Valid = "1\t\\N\ta\\tb\\\\\n";
        static Value[] Parse(string text)
        {
            ReadOnlySpan<byte> block = Encoding.UTF8.GetBytes(text);
            return CopyText.ParseRow(ref block, columns: 3);
        }

        Assert.Equal(["1", Value.Null, "a\tb\\"], Parse(Valid));
        var random = new Random(57);
        for (var count = 0; count < Mutations; count++)
            Assert.True(Record.Exception(() => Parse(Mutate(Valid, random))) is null or FormatException);
    }

    private static void Check(PostgresType type, string valid)
    {
        var random = new Random(valid.Length);
        foreach (var mode in Modes)
        {
            var settings = PostgresTask.ReadSettings(new PluginContext(new Config([("topic.prefix", "a"), .. mode])));
            var convert = new PostgresTypes(settings).Map(type)!.Convert;
            Assert.False(convert(valid).IsNull);
            for (var count = 0; count < Mutations; count++)
            {
                var text = Mutate(random.Next(2) == 0 ? valid : Mutate(valid, random), random);
                var before = GC.GetAllocatedBytesForCurrentThread();

                var error = Record.Exception(() => convert(text));

                Assert.InRange(GC.GetAllocatedBytesForCurrentThread() - before, 0, 500_000 + (50L * text.Length));
                if (error is not (null or FormatException or OverflowException))
                    Assert.Fail($"'{text[..Math.Min(text.Length, 100)]}' gave {error}");
            }
        }
    }

    private static string Mutate(string text, Random random)
    {
        var start = random.Next(text.Length + 1);
        var end = random.Next(start, text.Length + 1);
        return random.Next(4) switch
        {
            0 => text[..start],
            1 => text[..start] + text[end..],
            2 => text[..end] + text[start..],
            _ => text.Insert(start, Fragments[random.Next(Fragments.Length)]),
        };
    }
}
