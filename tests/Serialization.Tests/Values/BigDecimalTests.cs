using System.Globalization;
using Platform.Serialization.Values;

namespace Platform.Serialization.Tests.Values;

public sealed class BigDecimalTests
{
    [Theory]
    [InlineData("12.50", "12.50", 4)]
    [InlineData("+.5", "0.5", 1)]
    [InlineData("-1e-3", "-0.001", 1)]
    [InlineData("1E3", "1e3", 1)]
    [InlineData("999999999999999999999999", "999999999999999999999999", 24)]
    [InlineData("1000000000000000000000000", "1000000000000000000000000", 25)]
    public void Parsing_keeps_every_digit(string text, string printed, int precision) =>
        Assert.Equal((printed, precision), (BigDecimal.Parse(text).ToString(), BigDecimal.Parse(text).Precision));

    [Theory]
    [InlineData("")]
    [InlineData("-")]
    [InlineData("12,50")]
    [InlineData("1.2.3")]
    [InlineData("1e")]
    [InlineData("--1")]
    [InlineData("١٢")]
    public void Other_notations_are_rejected(string text) => Assert.False(BigDecimal.TryParse(text, out _));

    [Fact]
    public void Trailing_zeros_do_not_affect_equality() =>
        Assert.Single(new HashSet<BigDecimal> { BigDecimal.Parse("1500"), BigDecimal.Parse("1.5e3"), BigDecimal.Parse("1500.00") });

    [Theory]
    [InlineData("-79228162514264337593543950335")]
    [InlineData("0.0000000000000000000000000001")]
    public void A_decimal_converts_in_both_directions(string text)
    {
        var number = decimal.Parse(text, CultureInfo.InvariantCulture);

        Assert.Equal(text, ((BigDecimal)number).ToString());
        Assert.Equal(number, BigDecimal.Parse(text).ToDecimal());
    }

    [Theory]
    [InlineData("1e29")]
    [InlineData("0.12345678901234567890123456789012")]
    public void Converting_to_a_decimal_never_rounds(string text) => Assert.Throws<OverflowException>(() => BigDecimal.Parse(text).ToDecimal());
}
