using Platform.Dashboard.Records;
using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Export;
using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Filters.Expressions;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Reading;
using Platform.Dashboard.Records.Views;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Masking;

/// <summary>What is masked can neither be seen nor found out.</summary>
public sealed class MaskingTests
{
    private const string Card = "4111111111111111";

    private const string Payment =
        """{"id":9007199254740993,"card":{"number":"4111111111111111","owner":"Ada"},"items":[{"note":"x"},{"note":"y"}],"pin":1234}""";

    [Theory]
    [InlineData("pay* value.card.number last 4", "\"4111111111111111\"", "\"•••1111\"")]
    [InlineData("pay* value.card replace", """{"number":"4111111111111111","owner":"Ada"}""", "\"•••\"")]
    [InlineData("payments value.items[*].note remove", """{"note":"x"},{"note":"y"}""", "{},{}")]
    [InlineData("payments value.items[1] remove", ""","items":[{"note":"x"},{"note":"y"}]""", ""","items":[{"note":"x"}]""")]
    [InlineData("* value[\"pin\"] last 9", "1234}", "\"•••\"}")]
    [InlineData("* value replace", Payment, "•••")]
    [InlineData("orders value.card.number replace", "", "")]
    public async Task A_rule_names_topics_a_field_and_what_happens_to_it(string rule, string seen, string masked) => Assert.Equal(
        seen.Length == 0 ? Payment : Payment.Replace(seen, masked, StringComparison.Ordinal), (await ReadAsync(Payment, [rule])).Single().Value.Text);

    [Theory]
    [InlineData("value.card.number == \"4111111111111111\"")]
    [InlineData("value.card.number startsWith \"4\"")]
    [InlineData("value contains \"4111111111111111\"")]
    [InlineData("headers[\"token\"] == \"abc\"")]
    public async Task A_filter_does_not_find_out_what_is_masked(string expression) =>
        Assert.Empty(await ReadAsync(Payment, ["* value.card.number last 4", "* headers[\"token\"] replace"], ExpressionParser.Parse(expression)));

    [Theory]
    [InlineData("""{"properties":{"connector.class":"JdbcSinkConnector","connection.password":"s3cret"}}""")]
    [InlineData("""{"properties":{"task.class":"JdbcSinkTask","connection.url":"jdbc:x://u:s3cret@db"}}""")]
    [InlineData("""{"key":"s3cret","algorithm":"HmacSHA256","creation-timestamp":1}""")]
    public async Task The_stored_credentials_of_Connect_are_hidden_without_a_rule(string value)
    {
        Assert.Contains("[hidden", (await ReadAsync(value, [])).Single().Value.Text);
        Assert.Empty(await ReadAsync(value, [], new TextFilter("s3cret")));
    }

    [Fact]
    public async Task A_search_for_text_does_not_find_it_either()
    {
        Assert.Empty(await ReadAsync(Payment, ["* value.card.number replace"], new TextFilter(Card)));
        Assert.Single(await ReadAsync(Payment, ["* value.card.number replace"], new TextFilter("ada")));
    }

    [Fact]
    public async Task What_cannot_be_taken_apart_is_hidden_as_a_whole()
    {
        var row = Assert.Single(await ReadAsync($"card={Card}", ["* value.card.number replace"]));

        Assert.Equal("•••", row.Value.Text);
        Assert.Contains("its fields cannot be parsed", row.Value.Problem, StringComparison.Ordinal);
    }

    [Fact]
    public async Task Another_way_to_read_the_bytes_does_not_show_it()
    {
        var scanner = Topic(Payment).Scanner(MaskingRule.Parse("* value.card.number replace"));

        var detail = await scanner.FindAsync("payments", 0, 0, new ContentFormats(ContentFormat.Auto, ContentFormat.Text));

        Assert.DoesNotContain(Card, detail!.Value.Text, StringComparison.Ordinal);
        Assert.Empty(detail.Value.Others);
        Assert.NotEmpty(detail.Key.Others);
    }

    [Theory, InlineData("json"), InlineData("ndjson"), InlineData("csv")]
    public async Task An_export_has_it_masked(string format)
    {
        var export = new RecordExport(Topic(Payment).Scanner(MaskingRule.Parse("* value.card.number replace")));
        var file = new MemoryStream();

        await export.WriteAsync(new ScanRequest("payments", ScanStart.Oldest),
            ExportFormat.Find(format, [FieldPath.Parse("value.card.number")])!, 10, file, default);

        Assert.DoesNotContain(Card, Encoding.UTF8.GetString(file.ToArray()), StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("")]
    [InlineData("payments")]
    [InlineData("payments value.card")]
    [InlineData("payments value.card hide")]
    [InlineData("payments value.card last x")]
    [InlineData("payments offset replace")]
    public void What_is_no_rule_is_refused(string text) => Assert.Throws<InputException>(() => MaskingRule.Parse(text));

    private static async Task<IReadOnlyList<RecordRow>> ReadAsync(string value, string[] rules, IRecordFilter? filter = null)
    {
        var scanner = Topic(value).Scanner([.. rules.Select(MaskingRule.Parse)]);
        return (await scanner.ReadAsync(new ScanRequest("payments", ScanStart.Oldest) { Filter = filter }, RecordRow.With())).Items;
    }

    private static FakeTopic Topic(string value)
    {
        var topic = new FakeTopic(partitions: 1);
        topic[0].Append(batch => batch.Append(0, "key"u8.ToArray(), Encoding.UTF8.GetBytes(value), [new RecordHeader("token", "abc"u8.ToArray())]));
        return topic;
    }
}
