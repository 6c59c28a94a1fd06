using System.Globalization;
using Platform.Serialization.Avro;
using Platform.Serialization.Languages;

namespace Platform.Serialization.Tests.Avro;

public sealed class JavaNumberRangeTests
{
    [Fact]
    public void Every_power_of_ten_keeps_its_exponent()
    {
        foreach (var exponent in Enumerable.Range(-307, 616).Where(exponent => exponent is < -3 or >= 7))
        {
            var text = string.Create(CultureInfo.InvariantCulture, $"1.0E{exponent}");
            Assert.Equal(text, JavaNumber.Print(text));
        }
    }

    [Fact]
    public void The_smallest_numbers_have_two_digits()
    {
        Assert.Equal("4.9E-324", JavaNumber.Print(double.Epsilon));
        Assert.Equal("-1.4E-45", JavaNumber.Print(-float.Epsilon));
    }

    [Fact]
    public void A_power_of_two_has_all_the_digits_that_it_needs() =>
        Assert.Equal("2.9802322387695312E-8", JavaNumber.Print(Math.ScaleB(1, -25)));

    [Theory]
    [InlineData("0.000001", "1.0E-6", "1.0E-7")]
    [InlineData("\"-1e23\"", "-1.0E23", "-1.0E22")]
    [InlineData("0.0000025", "2.5E-6", "2.5E-6")]
    public void A_default_keeps_its_value_and_the_text_of_older_releases_is_known(
        string written, string stored, string legacy)
    {
        static string Schema(string value) =>
            $$"""{"type":"record","name":"R","fields":[{"name":"f","type":"double","default":{{value}}}]}""";

        var schema = new AvroLanguage().Read(Schema(written), [], default);

        Assert.Equal(Schema(stored), schema.Text);
        Assert.Equal(Schema(legacy), schema.LegacyText!());
    }
}
