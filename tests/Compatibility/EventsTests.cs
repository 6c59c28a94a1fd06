namespace Platform.Compatibility;

/// <summary>`platform events` finds the brokers' memory by itself and prints causes.</summary>
[Trait("Suite", "Slow")]
public sealed class EventsTests(DevFixture fixture) : IClassFixture<DevFixture>
{
    [Fact]
    public async Task Events_are_found_through_the_cluster_and_have_causes()
    {
        var (exitCode, output, errors) = await ClientScript.PlatformAsync("events", "-b", fixture.BootstrapServers);

        Assert.True(exitCode == 0, errors);
        Assert.Contains("broker 1 was unfenced: it has caught up with the metadata log", output);
    }

    [Fact]
    public async Task Every_broker_of_platform_dev_can_be_asked()
    {
        await using var three = await PlatformProcess.StartAsync(brokers: 3);

        var (exitCode, output, errors) = await ClientScript.PlatformAsync("events", "-b", three.BootstrapServers);

        Assert.Equal((0, ""), (exitCode, errors));
        Assert.Equal(3, output.Split('\n').Count(line => line.Contains("joined the cluster")));
    }

    [Fact]
    public async Task A_cluster_that_cannot_be_asked_for_events_is_not_taken_for_one_without_any()
    {
        using var directory = new TemporaryDirectory();
        await using var broker = new BrokerProcess($"log.dirs={directory.Path}/data");
        await broker.StartAsync();

        var (exitCode, _, errors) = await ClientScript.PlatformAsync("events", "-b", broker.BootstrapServers);

        Assert.Equal(1, exitCode);
        Assert.Contains("broker 1 has no platform.http.listener", errors);
    }
}
