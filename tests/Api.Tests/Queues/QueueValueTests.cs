using System.Net.Http.Json;
using Platform.Api.Queues;
using Platform.Api.Tests.EndToEnd;

namespace Platform.Api.Tests.Queues;

/// <summary>Queues on topics without the subject TOPIC-value.</summary>
public sealed class QueueValueTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    private readonly string _name = $"plain-{Guid.NewGuid():N}";

    [Theory]
    [InlineData(null, "\"0\"")]
    [InlineData("AUTO", "0")]
    public async Task JSON_is_text_unless_the_queue_detects_it(string? format, string data)
    {
        var queue = await TestQueue.CreateAsync(cluster, new(_name) { ValueFormat = format }, records: 1);

        Assert.Equal(data, (await queue.ReceiveOneAsync()).Value!.Data!.Value.GetRawText());
    }

    [Theory]
    [InlineData(new byte[] { 14 }, "AVRO")]
    [InlineData(new byte[] { 14, 255, 255 }, "BINARY")]
    public async Task A_value_is_decoded_by_its_schema_id_without_losing_bytes_that_only_look_so(byte[] data, string type)
    {
        var queue = await TestQueue.CreateAsync(cluster, new(_name), records: 0);
        using var registered = await cluster.Registry.PostAsJsonAsync("/subjects/shop.Count/versions", new { schema = "\"int\"" });
        byte[] bytes = [0, 0, 0, 0, (await registered.Content.ReadFromJsonAsync<JsonElement>()).GetProperty("id").GetByte(), .. data];
        await cluster.PostAsync($"/v3/topics/{_name}/records", JsonSerializer.Serialize(new { value = new { raw = bytes } }));

        var value = (await queue.ReceiveOneAsync()).Value!;

        Assert.Equal(type, value.Type);
        Assert.Equal(bytes, value.Raw ?? value.Data!.Value.GetBytesFromBase64());
    }

    [Fact]
    public async Task A_late_acknowledgement_counts_while_no_other_worker_has_the_message()
    {
        var queue = await TestQueue.CreateAsync(cluster, new(_name), records: 1);
        var messages = await queue.ReceiveAsync(count: 1, visibilityTimeoutMs: 1_000);
        await Eventually.MatchAsync(queue.DescribeAsync, description => description.Status.InFlight == 0);

        await queue.SettleAllAsync("acknowledge", messages);

        await queue.UntilFinishedAsync();
    }

    [Fact]
    public async Task A_backlog_that_was_deleted_is_a_failure_before_the_next_record_arrives()
    {
        var queue = await TestQueue.CreateAsync(cluster, new PutQueueRequest(_name), records: 5);

        await cluster.PostAsync($"{cluster.RecordsOf(_name)}:delete", """{"data":[{"partition_id":0,"offset":5}]}""");

        Assert.StartsWith("Offsets 0 to 4 were deleted", Assert.Single((await queue.DescribeAsync()).Status.RecentFailures).Error);
    }
}
