using Platform.Client.Admin;
using Platform.Protocol;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>A group commits only what its clients have confirmed, and any proxy serves any of their requests.</summary>
public sealed class GroupReadTests(TwoProxiesFixture cluster) : IClassFixture<TwoProxiesFixture>
{
    private int _requests;

    private HttpClient NextProxy => _requests++ % 2 == 0 ? cluster.Rest : cluster.Other;

    [Theory]
    [InlineData("resumed", true, 10)]
    [InlineData("restarted", false, 0)]
    public async Task A_stream_delivers_again_what_its_client_has_not_confirmed(string topic, bool sendsLastId, int next)
    {
        var path = await CreateAsync(topic, records: 2_000);
        var first = await EventSource.OpenAsync(cluster.Rest, $"{path}?group={topic}&offset=earliest");
        await first.ReadNumbersAsync(10);
        first.Dispose();

        using var second = await EventSource.OpenAsync(cluster.Other, $"{path}?group={topic}", sendsLastId ? first.LastEventId : null);

        Assert.Equal(Enumerable.Range(next, 2_000 - next), await second.ReadNumbersAsync(2_000 - next));
        Assert.Equal(next, await CommittedAsync(topic));
    }

    [Fact]
    public async Task The_id_of_an_event_is_committed_through_any_proxy_while_the_stream_is_open()
    {
        var path = await CreateAsync("confirmed", records: 5);
        using var stream = await EventSource.OpenAsync(cluster.Rest, $"{path}?group=confirmed&offset=earliest");
        await stream.ReadNumbersAsync(1);
        var earlier = stream.LastEventId!;
        await stream.ReadNumbersAsync(2);

        Assert.Equal(204, await CommitAsync("confirmed", stream.LastEventId!));
        Assert.Equal(204, await CommitAsync("confirmed", earlier));

        Assert.Equal(3, await CommittedAsync("confirmed"));
    }

    [Fact]
    public async Task A_new_group_keeps_the_end_at_which_its_first_stream_began()
    {
        var path = await CreateAsync("anchored", records: 1);
        (await EventSource.OpenAsync(cluster.Rest, $"{path}?group=anchored")).Dispose();
        await cluster.ProduceAsync("anchored", [1]);

        using var second = await EventSource.OpenAsync(cluster.Other, $"{path}?group=anchored");

        Assert.Equal([1], await second.ReadNumbersAsync(1));
    }

    [Fact]
    public async Task A_group_that_began_at_the_end_reads_an_added_partition_from_its_start()
    {
        var path = await CreateAsync("widened", records: 0);
        (await EventSource.OpenAsync(cluster.Rest, $"{path}?group=widened")).Dispose();
        await cluster.Rest.CallAsync(HttpMethod.Patch, $"{cluster.Cluster}/topics/widened", """{"partitions_count":2}""");
        await cluster.ProduceAsync("widened", [1], partitions: 2);

        using var second = await EventSource.OpenAsync(cluster.Other, $"{path}?group=widened");

        Assert.Equal([1], await second.ReadNumbersAsync(1));
    }

    [Fact]
    public async Task A_group_whose_offset_is_beyond_the_end_starts_over_only_on_request()
    {
        var path = await CreateAsync("overshot", records: 1);
        await using var admin = cluster.Nodes.Admin();
        await admin.AlterGroupOffsetsAsync("overshot", new Dictionary<TopicPartition, OffsetAndMetadata> { [new("overshot", 0)] = new(5) });

        var rejected = await cluster.PostAsync($"{path}:poll", """{"group":"overshot"}""");
        var skipping = await cluster.PostAsync($"{path}:poll", """{"group":"overshot","skip_missing":true}""");

        Assert.Contains("offsets:reset", rejected.Body.Text());
        Assert.Equal(1, skipping.Body.GetProperty("data").GetArrayLength());
        Assert.Equal(0, await CommittedAsync("overshot"));
    }

    [Fact]
    public async Task A_poll_starts_at_the_committed_offsets_or_at_its_position()
    {
        await CreateAsync("polled", records: 6);

        var first = await PollAsync("polled", "a", maxRecords: 2);
        var repeated = await PollAsync("polled", "a", maxRecords: 2);
        var second = await PollAsync("polled", "a", maxRecords: 2, repeated.Position);
        Assert.Equal(204, await CommitAsync("polled", second.Position));
        var third = await PollAsync("polled", "a", maxRecords: 2);

        Assert.Equal([[0, 1], [0, 1], [2, 3], [4, 5]], [first.Numbers, repeated.Numbers, second.Numbers, third.Numbers]);
    }

    [Fact]
    public async Task Members_share_the_partitions_and_handle_every_record_once_in_order()
    {
        await CreateAsync("shared", records: 400, partitions: 4);
        var handled = new List<(string Member, int Number)>();
        // Without a commit, these polls only divide the partitions.
        await Eventually.TrueAsync(async () =>
            (await PollAsync("shared", "a", maxRecords: 1)).Numbers.Length + (await PollAsync("shared", "b", maxRecords: 1)).Numbers.Length == 2);

        await Eventually.TrueAsync(async () =>
        {
            foreach (var member in (string[])["a", "b"])
            {
                var page = await PollAsync("shared", member, maxRecords: 10);
                handled.AddRange(page.Numbers.Select(number => (member, number)));
                Assert.Equal(204, await CommitAsync("shared", page.Position));
            }
            return handled.Count >= 400;
        });

        Assert.Equal(Enumerable.Range(0, 400).OrderBy(number => number % 4), handled.Select(one => one.Number).OrderBy(number => number % 4));
        Assert.Equal(2, handled.DistinctBy(one => one.Member).Count());
    }

    [Fact]
    public async Task A_member_that_has_left_cannot_commit_over_its_successor()
    {
        await CreateAsync("handed-over", records: 4);
        var first = await PollAsync("handed-over", "a", maxRecords: 1);
        var second = await PollAsync("handed-over", "a", maxRecords: 1, first.Position);

        Assert.Equal(204, await CommitAsync("handed-over", first.Position, leaves: true));
        var successor = await Eventually.MatchAsync(() => PollAsync("handed-over", "b", maxRecords: 1), page => page.Numbers.Length > 0);

        Assert.Equal([1], successor.Numbers);
        Assert.Equal(409, await CommitAsync("handed-over", second.Position));
    }

    [Fact]
    public async Task The_position_of_another_group_is_rejected_and_skips_no_records()
    {
        var path = await CreateAsync("foreign", records: 3);
        var (_, page) = await cluster.PostAsync($"{path}:poll", """{"group":"other"}""");
        var position = page.GetProperty("position").GetString()!;
        using var stream = await EventSource.OpenAsync(cluster.Rest, $"{path}?group=foreign", position);
        var poll = await cluster.PostAsync($"{path}:poll", JsonSerializer.Serialize(new { group = "foreign", position }));

        Assert.StartsWith("0:3@", position);
        Assert.Equal(422, stream.Status);
        Assert.Equal(422, poll.Status);
        Assert.Equal(422, await CommitAsync("foreign", position));
        var (numbers, _) = await PollAsync("foreign", "worker", maxRecords: 10);
        Assert.Equal([0, 1, 2], numbers);
    }

    [Fact]
    public async Task Requests_that_cannot_work_name_their_mistake()
    {
        var path = await CreateAsync("mistaken", records: 1);
        using var partition = await EventSource.OpenAsync(cluster.Rest, $"{cluster.Cluster}/topics/mistaken/partitions/0/records?group=g");

        Assert.Equal(422, partition.Status);
        Assert.Equal(400, await CommitAsync("mistaken", "0:2"));
        Assert.Equal(422, await CommitAsync("mistaken", ""));
        Assert.Equal(422, (await cluster.PostAsync($"{path}:poll", """{"group":""}""")).Status);
        Assert.Equal(422, (await cluster.PostAsync($"{path}:poll", """{"group":"g","offset":"5"}""")).Status);
        Assert.Contains("records:poll", (await cluster.GetAsync($"{path}?group=g")).Body.Text());
    }

    private async Task<string> CreateAsync(string topic, int records, int partitions = 1)
    {
        await cluster.CreateTopicAsync(topic, partitions);
        await cluster.ProduceAsync(topic, Enumerable.Range(0, records), partitions);
        return cluster.RecordsOf(topic);
    }

    // The group has the name of the topic.
    private async Task<(int[] Numbers, string Position)> PollAsync(string topic, string member, int maxRecords, string? position = null)
    {
        var body = JsonSerializer.Serialize(new { group = topic, member, position, max_records = maxRecords, wait_ms = 0 });
        var (status, page) = await NextProxy.CallAsync(HttpMethod.Post, $"{cluster.RecordsOf(topic)}:poll", body);
        Assert.True(status == 200, page.Text());
        var numbers = page.GetProperty("data").EnumerateArray().Select(record => record.GetProperty("value").GetProperty("data").GetInt32());
        return ([.. numbers], page.GetProperty("position").GetString()!);
    }

    private async Task<int> CommitAsync(string topic, string position, bool leaves = false) => (await NextProxy.CallAsync(
        HttpMethod.Post, $"{cluster.RecordsOf(topic)}:commit", JsonSerializer.Serialize(new { group = topic, position, leave_group = leaves }))).Status;

    private async Task<long> CommittedAsync(string topic)
    {
        await using var admin = cluster.Nodes.Admin();
        return (await admin.ListGroupOffsetsAsync(topic)).Single().Value.Offset;
    }
}
