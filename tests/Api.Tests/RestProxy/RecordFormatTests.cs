using Platform.Api.RestProxy.V3.Consume;

namespace Platform.Api.Tests.RestProxy;

public sealed class RecordFormatTests
{
    [Theory]
    [InlineData("{}")]
    [InlineData(" [1, {\"a\": null}]\r\n")]
    [InlineData("\"text\"")]
    [InlineData("7")]
    [InlineData("-1.5E+30\n")]
    [InlineData("true")]
    [InlineData("false")]
    [InlineData("null")]
    public void Every_kind_of_JSON_value_is_returned_as_JSON(string value) =>
        Assert.Equal(RecordFormat.Json, RecordFormat.Auto.For(Encoding.UTF8.GetBytes(value)));

    [Theory]
    [InlineData("")]
    [InlineData("\"")]
    [InlineData("{not JSON}")]
    [InlineData("{} {}")]
    [InlineData("2027-01-04")]
    [InlineData("007")]
    [InlineData("7 parcels")]
    [InlineData("nullable")]
    public void Text_that_only_resembles_JSON_is_returned_as_text(string value) =>
        Assert.Equal(RecordFormat.String, RecordFormat.Auto.For(Encoding.UTF8.GetBytes(value)));
}
