using System.Net;
using System.Text.Json;
using Platform.Client.Consuming;
using Platform.Dashboard.Accounts;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Tests.Live;

namespace Platform.Dashboard.Tests.Auditing;

/// <summary>Who did what, as consoles keep it in a topic on a real broker.</summary>
public sealed class AuditTrailTests : KeepingConsoles
{
    private static readonly Actor Alice = new("alice", IPAddress.Parse("192.0.2.7"));

    [Fact, Against(Attempt.NameWithLineEnds)]
    public async Task Security_tools_read_a_change_as_api_activity_of_ocsf()
    {
        var trail = await OpenAsync();
        trail.Add(Alice, "delete the topic", "orders\r\n\u001b[31m", "Could not\nreach it.");

        var text = await FirstRecordAsync();

        Assert.True(text.All(letter => letter is >= ' ' and <= '~'), text);
        var entry = JsonDocument.Parse(text).RootElement;
        Assert.Equal((6003, 6, 4, 600304, 1), (Number(entry, "class_uid"), Number(entry, "category_uid"), Number(entry, "activity_id"),
            Number(entry, "type_uid"), Number(entry, "severity_id")));
        Assert.Equal("alice", entry.GetProperty("actor").GetProperty("user").GetProperty("name").GetString());
        Assert.Equal("delete the topic", entry.GetProperty("api").GetProperty("operation").GetString());
        Assert.Equal("192.0.2.7", entry.GetProperty("src_endpoint").GetProperty("ip").GetString());
        Assert.Equal("1.3.0", entry.GetProperty("metadata").GetProperty("version").GetString());
        Assert.Equal((2, "Could not\nreach it."), (Number(entry, "status_id"), entry.GetProperty("status_detail").GetString()));
        Assert.True(entry.GetProperty("time").GetInt64() > 0);
    }

    [Fact]
    public async Task And_a_refused_sign_in_as_authentication()
    {
        var trail = await OpenAsync();
        trail.AddSignIn(Alice, isIn: true, "wrong", count: 7);

        var entry = JsonDocument.Parse(await FirstRecordAsync()).RootElement;

        Assert.Equal((3002, 3, 1, 300201, 2, 7), (Number(entry, "class_uid"), Number(entry, "category_uid"), Number(entry, "activity_id"),
            Number(entry, "type_uid"), Number(entry, "status_id"), Number(entry, "count")));
        Assert.Equal("alice", entry.GetProperty("user").GetProperty("name").GetString());
        Assert.Equal("Platform console", entry.GetProperty("service").GetProperty("name").GetString());
    }

    [Fact]
    public async Task Consoles_that_start_later_also_know_what_was_kept_before_there_was_a_sign_in()
    {
        var topic = await OpenTopicAsync();
        var old = new AuditEntry(TimeProvider.System.GetUtcNow().ToUnixTimeMilliseconds(), "anonymous", "create the topic", "orders", null);
        topic.Keep("audit", $"{old.TimeMs:D15}-1", old);
        var trail = await OpenAsync();
        trail.Add(Alice, "delete the topic", "orders", null);
        trail.AddSignIn(Alice, isIn: false);

        var later = await OpenAsync();

        Assert.True(SpinWait.SpinUntil(() => later.Entries.Count() == 3, TimeSpan.FromSeconds(30)));
        Assert.Equal([("alice", "sign out"), ("alice", "delete the topic"), ("anonymous", "create the topic")],
            later.Entries.Select(entry => (entry.Who, entry.Action)));
    }

    private static int Number(JsonElement entry, string name) => entry.GetProperty(name).GetInt32();

    private async Task<AuditTrail> OpenAsync()
    {
        AuditTrail trail = null!;
        await OpenTopicAsync(topic => trail = new AuditTrail(Options, new AuditLog(Options, topic), topic));
        return trail;
    }

    private async Task<string> FirstRecordAsync()
    {
        await using var consumer = new KafkaConsumer(
            new ConsumerOptions { BootstrapServers = Options.BootstrapServers, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign([new TopicPartition("_console", 0)]);
        while (true)
            foreach (var record in await consumer.PollAsync(TimeSpan.FromSeconds(1), CancellationToken.None))
                return Encoding.UTF8.GetString(record.Value!.Value.Span);
    }
}
