using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Producing;

namespace Platform.Sql.Tests.Server;

/// <summary>The test leaves the catalog read-only, so it has a server of its own.</summary>
[Trait("Suite", "Slow")]
public sealed class CommandTopicTests(DevFixture dev) : IClassFixture<DevFixture>
{
    private const string Cause = "replaced by another topic";

    [Fact]
    public async Task A_server_rejects_changes_after_its_command_topic_was_replaced_by_one_of_the_same_length()
    {
        var client = new ClientOptions { BootstrapServers = dev.BootstrapServers };
        await using var admin = new AdminClient(client);
        using var api = new SqlApi(dev.SqlUrl);
        await api.RunAsync(SqlApi.Stream("earlier"));
        var topic = (await admin.ListTopicsAsync()).Single(one => one.Name.EndsWith("_platform_commands")).Name;

        await admin.DeleteTopicsAsync([topic]).ThrowIfAnyFailed();
        await admin.CreateTopicsAsync([new NewTopic(topic, 1, 1)]).ThrowIfAnyFailed();
        await using var producer = new KafkaProducer(ProducerOptions.From(client));
        await producer.SendAsync(new ProducerRecord(topic, "{}"u8.ToArray()));

        await dev.Process.UntilAsync(() => dev.Process.Log.Contains(Cause));
        Assert.Contains(Cause, (await api.ErrorOfAsync(SqlApi.Stream("later"))).Message);
    }
}
