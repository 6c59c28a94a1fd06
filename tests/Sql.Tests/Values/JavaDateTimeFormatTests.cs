using Platform.Sql.Tests.Expressions;

namespace Platform.Sql.Tests.Values;

public sealed class JavaDateTimeFormatTests : ExpressionTest
{
    [Theory]
    [InlineData("FORMAT_TIMESTAMP('2024-07-04T15:06:07.089', 'EEE, d MMMM yy h:mm:ss.SS a')", "Thu, 4 July 24 3:06:07.08 PM")]
    [InlineData("FORMAT_TIMESTAMP('2024-07-04', 'G QQQ D e W F kk KK')", "AD Q3 186 5 1 1 24 00")]
    [InlineData("FORMAT_TIMESTAMP('2024-12-30', 'YYYY-ww[ ''o''''clock'']')", "2025-01 o'clock")]
    [InlineData("FORMAT_TIMESTAMP('2024-07-04', 'HH z VV X XXX Z O', 'America/New_York')", "20 EDT America/New_York -04 -04:00 -0400 GMT-4")]
    [InlineData("FORMAT_TIMESTAMP('2024-07-04', 'X x Z ZZZZ z')", "Z +00 +0000 GMT UTC")]
    [InlineData("FORMAT_TIMESTAMP('2024-07-04', 'HH:mm X', '+05:30')", "05:30 +0530")]
    public void Timestamps_are_printed(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("PARSE_TIMESTAMP('20240704150607089', 'yyyyMMddHHmmssSSS')", "2024-07-04T15:06:07.089")]
    [InlineData("PARSE_TIMESTAMP('4 JUL 24 12:30 am', 'd MMM yy hh:mm a')", "2024-07-04T00:30:00.000")]
    [InlineData("PARSE_TIMESTAMP('2024-060', 'yyyy-DDD')", "2024-02-29T00:00:00.000")]
    [InlineData("PARSE_TIMESTAMP('2023-02-31', 'yyyy-MM-dd[ HH]')", "2023-02-28T00:00:00.000")]
    [InlineData("PARSE_TIMESTAMP('2025-01-2', 'YYYY-ww-e')", "2024-12-30T00:00:00.000")]
    [InlineData("PARSE_TIMESTAMP('10 +02:00', 'HH XXX', 'Asia/Tokyo')", "1970-01-01T08:00:00.000")]
    [InlineData("PARSE_TIMESTAMP('10 GMT-3', 'HH O')", "1970-01-01T13:00:00.000")]
    [InlineData("PARSE_TIMESTAMP('2024-07-04 PST', 'yyyy-MM-dd z')", "2024-07-04T07:00:00.000")]
    [InlineData("PARSE_TIMESTAMP('2024-03-31 02:30', 'yyyy-MM-dd HH:mm', 'Europe/Berlin')", "2024-03-31T01:30:00.000")]
    [InlineData("PARSE_TIMESTAMP('2024-10-27 02:30', 'yyyy-MM-dd HH:mm', 'Europe/Berlin')", "2024-10-27T00:30:00.000")]
    public void Timestamps_are_parsed(string sql, string expected) => Assert.Equal(expected, Evaluate(sql));

    [Theory]
    [InlineData("PARSE_TIMESTAMP('2024-7', 'yyyy-MM')", "position 6")]
    [InlineData("PARSE_TIMESTAMP('2024x', 'yyyy')", "position 5")]
    [InlineData("PARSE_TIMESTAMP('2024-13', 'yyyy-MM')", "out of range")]
    [InlineData("PARSE_TIMESTAMP('1', 'T')", "pattern letter")]
    [InlineData("PARSE_TIMESTAMP('1', '''a')", "not closed")]
    [InlineData("FORMAT_TIMESTAMP('2024', 'yyyy', 'Mars/Olympus')", "not a time zone")]
    [InlineData("PARSE_DATE('10', 'HH')", "must not contain")]
    [InlineData("FORMAT_TIME('10:00', 'yyyy')", "must not contain")]
    public void Invalid_patterns_and_texts_fail_for_the_row(string sql, string reason) => AssertFailsForTheRow(sql, reason);
}
