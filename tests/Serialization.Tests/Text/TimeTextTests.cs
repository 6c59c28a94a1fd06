using Platform.Serialization.Text;

namespace Platform.Serialization.Tests.Text;

public sealed class TimeTextTests
{
    [Theory]
    [InlineData("2026-02-01T10:00:00.123456789Z", "2026-02-01T10:00:00.123456789Z", true)]
    [InlineData("2026-02-01t10:00:00,5z", "2026-02-01T10:00:00.500Z", true)]
    [InlineData("2026-02-01 10:00 +0130", "2026-02-01T08:30:00Z", true)]
    [InlineData("2026-02-01 10:00:00-05", "2026-02-01T15:00:00Z", true)]
    [InlineData("2026-02-01 10:00:00 UTC", "2026-02-01T10:00:00Z", true)]
    [InlineData("2026/2/1 12:30 AM", "2026-02-01T00:30:00Z", false)]
    [InlineData(" 2026-02-01 ", "2026-02-01T00:00:00Z", false)]
    [InlineData("Sun, 01 Feb 2026 10:00:00 GMT", "2026-02-01T10:00:00Z", true)]
    [InlineData("February 1, 2026", "2026-02-01T00:00:00Z", false)]
    [InlineData("12/31/2026", "2026-12-31T00:00:00Z", false)]
    public void A_time_with_one_meaning_is_accepted(string text, string expected, bool expectedZone)
    {
        Assert.True(TimeText.TryParseTimestamp(text, out var time, out var hasZone));
        Assert.Equal((expected, expectedZone), (time.ToString(), hasZone));
    }

    [Fact]
    public void The_examples_in_the_manual_hold()
    {
        var rows = File.ReadLines(Manual.PathOf("serialization.md"))
            .Select(line => line.Split('|', StringSplitOptions.TrimEntries))
            .Where(cells => cells is [_, _, "accepted" or "rejected", _])
            .ToList();

        Assert.NotEmpty(rows);
        Assert.All(rows, cells => Assert.Equal(cells[2] == "accepted", TimeText.TryParseTimestamp(cells[1].Trim('`'), out _)));
    }

    [Theory]
    [InlineData("01.02.2026")]
    [InlineData("1/2/2026 10:00 +00:00")]
    [InlineData("01-02-26")]
    [InlineData("26-02-01")]
    [InlineData("12:00")]
    [InlineData("1 Feb")]
    [InlineData("Feb 2026")]
    [InlineData("1 Feb 26")]
    [InlineData("2026-02")]
    [InlineData("2026-02-30")]
    [InlineData("2026-02-01T24:00:00Z")]
    [InlineData("2026-12-31T23:59:60Z")]
    [InlineData("2026-02-01T10:00:00.1234567891Z")]
    [InlineData("2026-02-01T10:00:00+25:00")]
    [InlineData("2026-02-01 10:00 CET")]
    [InlineData("1 Feb 2026 10:00:00.123456789")]
    [InlineData("0001-01-01T00:00:00+01:00")]
    [InlineData("")]
    public void A_time_that_needs_a_guess_or_rounding_is_rejected(string text) => Assert.False(TimeText.TryParseTimestamp(text, out _));

    [Fact]
    public void The_usual_UTC_form_has_the_same_result_as_one_with_an_offset()
    {
        var random = new Random(1);
        for (var count = 0; count < 20_000; count++)
        {
            var date = $"{random.Next(count % 2 == 0 ? 10_000 : 3):D4}-{random.Next(14):D2}-{random.Next(33):D2}";
            var clock = $"{random.Next(25):D2}:{random.Next(61):D2}:{random.Next(61):D2}";
            var digits = $"{random.NextInt64(10_000_000_000):D10}"[..random.Next(11)];
            var local = digits.Length == 0 ? $"{date}T{clock}" : $"{date}T{clock}.{digits}";

            var isValid = TimeText.TryParseTimestamp($"{local}+00:00", out var expected, out var hasZone);

            var actual = (TimeText.TryParseTimestamp($"{local}Z", out var time, out var hasZ), time, hasZ);
            Assert.Equal((isValid, expected, hasZone), actual);
        }
    }
}
