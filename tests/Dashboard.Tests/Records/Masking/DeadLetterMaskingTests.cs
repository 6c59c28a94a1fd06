using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Reading;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Tests.Records.Masking;

public sealed class DeadLetterMaskingTests
{
    private const string ErrorHeader = "__dlq.errors.message";
    private const string Plain = """{"card":"4111"}, bad card 4111, has bytes: True""";
    private const string Masked = """{"card":"•••"}, •••, has bytes: False""";

    [Fact]
    public async Task Each_dead_letter_gets_the_rules_of_its_own_source_topic() => Assert.Equal(
        [Masked, Plain, Masked, Plain], await ReadAsync("payments", ["payments"], ["orders"], ["payments"], []));

    [Fact]
    public async Task A_second_source_header_does_not_remove_the_mask() =>
        Assert.Equal([Masked, Masked], await ReadAsync("payments", ["orders", "payments"], ["payments", "orders"]));

    [Fact]
    public async Task The_dead_letter_of_a_dead_letter_gets_all_rules() =>
        Assert.Equal([Masked], await ReadAsync("payments", ["dlq.refunds"]));

    [Fact]
    public async Task The_rules_of_the_dead_letter_topic_still_apply() =>
        Assert.Equal([Masked], await ReadAsync("dlq.invoices", ["orders"]));

    private static async Task<IReadOnlyList<string>> ReadAsync(string maskedTopic, params string[][] sourcesOfRecords)
    {
        var topic = new FakeTopic(partitions: 1);
        foreach (var sources in sourcesOfRecords)
        {
            RecordHeader[] headers =
            [
                .. sources.Select(source => new RecordHeader("__dlq.errors.topic", Encoding.UTF8.GetBytes(source))),
                new(ErrorHeader, "bad card 4111"u8.ToArray()),
            ];
            topic[0].Append(batch => batch.Append(0, "key"u8.ToArray(), """{"card":"4111"}"""u8.ToArray(), headers));
        }
        var scanner = topic.Scanner(MaskingRule.Parse($"{maskedTopic} value.card replace"));
        var page = await scanner.ReadAsync(new ScanRequest("dlq.invoices", ScanStart.Oldest), record =>
            $"{record.Value.Text}, {record.Header(ErrorHeader)}, has bytes: {record.Value.RawBytes is not null}");
        return page.Items;
    }
}
