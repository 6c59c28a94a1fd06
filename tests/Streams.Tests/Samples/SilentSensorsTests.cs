using Platform.Streams;

namespace Shop;

public sealed class SilentSensorsTests
{
    [Fact]
    public void A_sensor_that_sent_nothing_for_a_minute_is_reported()
    {
        var topology = new Topology("silent-sensors");
        var lastSeen = topology.AddStore<string, long>("last-seen");
        topology.Stream<string, string>("readings").Process<string, string>(context =>
        {
            var store = context.GetStore(lastSeen);
            context.Schedule(TimeSpan.FromSeconds(10), TimerClock.WallClock, now =>
            {
                foreach (var sensor in store.All().Where(sensor => now - sensor.Value > 60_000))
                {
                    context.Forward(sensor.Key, "silent");
                    store.Delete(sensor.Key);
                }
            });
            return reading => store.Put(reading.Key, reading.Timestamp);
        }, lastSeen).To("alerts");
        var driver = new TopologyTestDriver(topology);

        driver.Write("readings", "door", "open", timestamp: 1_000);
        Assert.True(driver.Query(lastSeen).TryGet("door", out _));
        driver.AdvanceWallClock(TimeSpan.FromSeconds(30));
        driver.AdvanceWallClock(TimeSpan.FromSeconds(60));

        Assert.Equal("door", Assert.Single(driver.Read<string, string>("alerts")).Key);
    }
}
