using Platform.Client;
using Platform.Client.Admin;

namespace Platform.Sql.Tests.Server;

/// <summary>The test needs a server that has not written a command yet.</summary>
[Trait("Suite", "Slow")]
public sealed class CommandTopicPartitionsTests(DevFixture dev) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task Statements_take_effect_although_the_command_topic_has_several_partitions()
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = dev.BootstrapServers });
        using var api = new SqlApi(dev.SqlUrl);
        await api.RunAsync("SHOW STREAMS;");
        var topic = (await admin.ListTopicsAsync()).Single(one => one.Name.EndsWith("_platform_commands")).Name;
        await admin.CreatePartitionsAsync([new NewPartitions(topic, 50)]).ThrowIfAnyFailed();

        await api.RunAsync(SqlApi.Stream("orders"));

        Assert.Contains("already exists", (await api.ErrorOfAsync(SqlApi.Stream("orders"))).Message);
    }
}
