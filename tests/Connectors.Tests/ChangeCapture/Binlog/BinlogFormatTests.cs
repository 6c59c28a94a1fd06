using Platform.Connectors.ChangeCapture.MySql;

namespace Platform.Connectors.Tests.ChangeCapture.Binlog;

public sealed class BinlogFormatTests
{
    private const string Uuid = "3e11fa47-71ca-11e1-9e33-c80aa9429562";

    [Theory]
    [InlineData(1, 5000)]
    [InlineData(2, 60)]
    public void JSON_that_nests_or_repeats_itself_without_bound_is_rejected(byte items, int levels)
    {
        // All items of each small array refer to the array after it.
        byte[] item = [2, (byte)(4 + (3 * items)), 0];
        byte[] level = [items, 0, 0, 0, .. Enumerable.Repeat(item, items).SelectMany(bytes => bytes)];
        byte[] document = [2, .. Enumerable.Repeat(level, levels).SelectMany(bytes => bytes), 0, 0, 0, 0];

        Assert.Contains("JSON", Assert.Throws<ConnectException>(() => BinaryJson.ToText(document)).Message);
    }

    [Theory]
    [InlineData($"{Uuid}:7:1-2:4-5,\n{Uuid}:3", $"{Uuid}:1-5:7")]
    [InlineData($"{Uuid}:1:Tag:2-3", $"{Uuid}:1,{Uuid}:tag:2-3")]
    [InlineData("1-1-5,0-2-20,0-1-15", "0-2-20,1-1-5")]
    public void A_GTID_set_has_one_text_form(string text, string expected) =>
        Assert.Equal(expected, GtidSet.Parse(text).ToString());
}
