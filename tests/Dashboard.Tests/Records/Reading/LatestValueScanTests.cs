using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Reading;

namespace Platform.Dashboard.Tests.Records.Reading;

public sealed class LatestValueScanTests
{
    private readonly FakeTopic _topic = new(partitions: 3);

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public async Task The_pages_contain_what_compaction_would_keep_whatever_the_timestamps_are(int seed)
    {
        var random = new Random(seed);
        var expected = new Dictionary<int, string?>();
        for (var write = 0; write < 2_000; write++)
        {
            var key = random.Next(200);
            expected[key] = random.Next(5) == 0 ? null : $"{key}={write}";
            Append(key, expected[key], timestampMs: random.Next(1_000));
        }

        var values = await ReadAllAsync(Request() with { MaxRecords = 17 });

        Assert.Equal(expected.Values.OfType<string>().Order(), values.Order());
    }

    [Fact]
    public async Task A_search_does_not_find_a_value_that_was_replaced()
    {
        Append(key: 1, "open");
        Append(key: 2, "open too");
        Append(key: 1, "paid");

        Assert.Equal(["open too"], await ReadAllAsync(Request() with { Filter = new TextFilter("open") }));
    }

    [Fact]
    public async Task A_topic_with_too_many_keys_is_an_error_instead_of_a_wrong_list()
    {
        for (var key = 0; key < 20; key++)
            Append(key, "value");

        var request = Request() with { LatestValues = new LatestValueScan(maxKeys: 10) };

        var error = await Assert.ThrowsAsync<KafkaException>(() => ReadAllAsync(request));
        Assert.Contains("more than 10 keys", error.Message);
    }

    private static ScanRequest Request() => new("orders", ScanStart.Newest) { LatestValues = new LatestValueScan() };

    private Task<List<string>> ReadAllAsync(ScanRequest request) =>
        _topic.Scanner().ReadAllAsync(request, record => record.Value.Text.ToString());

    private void Append(int key, string? value, long timestampMs = 0)
    {
        var bytes = value is null ? null : Encoding.UTF8.GetBytes(value);
        _topic[key % _topic.Partitions].Append(batch => batch.Append(timestampMs, new[] { (byte)key }, bytes));
    }
}
