namespace Platform.Broker.Tests.Quorum;

public sealed class ForwardingTests
{
    // The broker learns the controller's new epoch only after it has sent the request.
    [Fact]
    public async Task A_change_right_after_a_controller_restart_is_made_once()
    {
        await using var cluster = await TestCluster.StartAsync(["controller", "broker"]);
        await using var admin = cluster.Admin();

        foreach (var name in new[] { "first", "second", "third" })
        {
            await cluster.KillAsync(1);
            await cluster.StartAsync(1);

            await admin.CreateTopicsAsync([new NewTopic(name, 1, 1)]).ThrowIfAnyFailed();

            await Eventually.TrueAsync(async () => (await admin.ListTopicsAsync()).Any(topic => topic.Name == name));
        }
    }
}
