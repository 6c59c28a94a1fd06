using Platform.Client.Producing;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>The routes that list, undelete and purge deleted topics.</summary>
public sealed class V3DeletedTopicTests(ClusterFixture cluster) : IClassFixture<ClusterFixture>
{
    private string Deleted => cluster.Cluster + "/deleted-topics";

    [Fact]
    public async Task A_deleted_topic_is_listed_and_undeleted_with_its_records()
    {
        var path = await DeleteNewTopicAsync("orders");

        var topic = (await cluster.GetAsync(path)).Body;
        var undeleted = await cluster.PostAsync(path + ":undelete", body: null);
        var gone = await cluster.GetAsync(path);

        Assert.Equal(("orders", "User:ANONYMOUS"), (topic.GetProperty("topic_name").GetString(), topic.GetProperty("deleted_by").GetString()));
        Assert.Equal(1, topic.GetProperty("records_count").GetInt64());
        Assert.Equal(TimeSpan.FromHours(1), topic.GetProperty("expires_at").GetDateTimeOffset() - topic.GetProperty("deleted_at").GetDateTimeOffset());
        Assert.True(undeleted.Status == 200, undeleted.Body.Text());
        var records = await cluster.GetAsync(undeleted.Body.GetProperty("topic").GetProperty("related").GetString() + "/records?offset=earliest");
        Assert.Contains("hello", records.Body.Text(), StringComparison.Ordinal);
        Assert.Equal((404, 40403), (gone.Status, gone.ErrorCode()));
    }

    [Fact]
    public async Task A_name_in_use_is_a_conflict_unless_the_topic_is_replaced_or_renamed()
    {
        var path = await DeleteNewTopicAsync("taken");
        await cluster.CreateTopicAsync("taken", 1);

        var conflict = await cluster.PostAsync(path + ":undelete", "{}");
        var invalid = await cluster.PostAsync(path + ":undelete", """{"topic_name":"a b"}""");
        var replaced = await cluster.PostAsync(path + ":undelete", """{"replace":true}""");
        var renamed = await cluster.PostAsync((await PathsAsync("taken")).Single() + ":undelete", """{"topic_name":"taken-2"}""");

        Assert.Equal((409, 40910), (conflict.Status, conflict.ErrorCode()));
        Assert.Equal((400, 200, 200), (invalid.Status, replaced.Status, renamed.Status));
        Assert.Equal(200, (await cluster.GetAsync(cluster.Cluster + "/topics/taken-2")).Status);
    }

    [Fact]
    public async Task An_open_transaction_is_a_conflict_unless_the_undelete_is_forced()
    {
        await cluster.CreateTopicAsync("open", 1);
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = cluster.BootstrapServers, TransactionalId = "open" });
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord("open", "a"u8.ToArray()));
        await DeleteAsync(cluster.Cluster + "/topics/open");
        var undelete = (await PathsAsync("open")).Single() + ":undelete";

        var conflict = await cluster.PostAsync(undelete, """{"topic_name":"open-2"}""");
        var forced = await cluster.PostAsync(undelete, """{"topic_name":"open-2","force":true}""");

        Assert.Equal((409, 40911, 200), (conflict.Status, conflict.ErrorCode(), forced.Status));
    }

    [Fact]
    public async Task A_purge_and_a_permanent_deletion_leave_nothing_to_undelete()
    {
        var path = await DeleteNewTopicAsync("secret");
        await cluster.CreateTopicAsync("secret", 1);

        Assert.Equal(204, await DeleteAsync(cluster.Cluster + "/topics/secret?permanent=true"));
        Assert.Equal([path], await PathsAsync("secret"));
        Assert.Equal(204, await DeleteAsync(path));

        Assert.Empty(await PathsAsync("secret"));
        Assert.Equal(404, await DeleteAsync(path));
        Assert.Equal(400, await DeleteAsync(Deleted + "/secret"));
    }

    [Fact]
    public async Task The_list_says_why_undelete_is_off()
    {
        var config = cluster.Cluster + "/broker-configs/platform.topic.undelete.ms";
        await cluster.Rest.CallAsync(HttpMethod.Put, config, """{"value":"0"}""");
        var off = await cluster.GetAsync(Deleted);
        await DeleteAsync(config);
        var on = await cluster.GetAsync(Deleted);

        Assert.Equal("platform.topic.undelete.ms is 0", off.Body.GetProperty("disabled_reason").GetString());
        Assert.Null(on.Body.GetProperty("disabled_reason").GetString());
    }

    private async Task<int> DeleteAsync(string path) => (await cluster.Rest.CallAsync(HttpMethod.Delete, path)).Status;

    private async Task<string> DeleteNewTopicAsync(string name)
    {
        await cluster.CreateTopicAsync(name, 1);
        await cluster.PostAsync($"{cluster.Cluster}/topics/{name}/records", """{"value":{"type":"STRING","data":"hello"}}""");
        Assert.Equal(204, await DeleteAsync($"{cluster.Cluster}/topics/{name}"));
        return (await PathsAsync(name)).Single();
    }

    private async Task<List<string>> PathsAsync(string name)
    {
        var list = await cluster.GetAsync($"{Deleted}?topic_name={name}");
        return [.. list.Body.GetProperty("data").EnumerateArray().Select(topic => topic.GetProperty("metadata").GetProperty("self").GetString()!)];
    }
}
