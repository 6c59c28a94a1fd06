using Platform.Serialization.Json;
using Platform.Serialization.Languages;

namespace Platform.Serialization.Tests.Json;

public sealed class JsonNumberTests
{
    [Theory]
    [InlineData("1", "1.0", 0)]
    [InlineData("100", "1e2", 0)]
    [InlineData("-0.0", "0", 0)]
    [InlineData("0.5", "5E-1", 0)]
    [InlineData("9007199254740993", "9007199254740992", 1)]
    [InlineData("0.10000000000000000001", "0.1", 1)]
    [InlineData("-2", "1", -1)]
    [InlineData("-20", "-3", -1)]
    [InlineData("1e999999999", "9e999999998", 1)]
    [InlineData("1e-99999999999999999999", "1", -1)]
    public void Numbers_are_compared_by_all_their_digits(string left, string right, int expected)
    {
        Assert.Equal(expected, Math.Sign(JsonNumber.Parse(left).CompareTo(JsonNumber.Parse(right))));
        Assert.Equal(expected == 0, JsonNumber.Parse(left) == JsonNumber.Parse(right));
    }

    [Theory]
    [InlineData("0.3", "0.1", true)]
    [InlineData("7", "0.7", true)]
    [InlineData("0.35", "0.1", false)]
    [InlineData("9007199254740993", "2", false)]
    [InlineData("1e400", "3", false)]
    [InlineData("1e400", "1e399", true)]
    [InlineData("0", "5", true)]
    public void Multiples_are_exact(string number, string step, bool expected) =>
        Assert.Equal(expected, JsonNumber.Parse(number).IsMultipleOf(JsonNumber.Parse(step)));

    [Theory]
    [InlineData("1", "1")]
    [InlineData("1.50", "1.50")]
    [InlineData("0.000001", "0.000001")]
    [InlineData("0.0000001", "1E-7")]
    [InlineData("1e2", "1E+2")]
    [InlineData("12.5e10", "1.25E+11")]
    [InlineData("-0.0", "0.0")]
    [InlineData("12345678901234567890.12", "12345678901234567890.12")]
    [InlineData("-12.5e-3", "-0.0125")]
    public void Numbers_of_a_stored_schema_are_printed_as_Javas_BigDecimal_prints_them(string written, string printed) =>
        Assert.Equal(printed, JavaNumber.PrintExact(written));
}
