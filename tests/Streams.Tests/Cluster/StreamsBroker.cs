namespace Platform.Streams.Tests.Cluster;

/// <summary>A broker in this process, with short heartbeat intervals.</summary>
public class StreamsBroker : BrokerFixture
{
    protected virtual string Protocols => "classic,consumer,streams";

    protected override IReadOnlyDictionary<string, string> Settings => new Dictionary<string, string>
    {
        ["group.coordinator.rebalance.protocols"] = Protocols,
        ["group.streams.initial.rebalance.delay.ms"] = "0",
        ["group.streams.min.session.timeout.ms"] = "3000",
        ["group.streams.min.heartbeat.interval.ms"] = "100",
        ["group.streams.heartbeat.interval.ms"] = "100",
        ["offsets.topic.num.partitions"] = "1",
        ["transaction.state.log.num.partitions"] = "1",
    };
}

public sealed class BrokerWithoutStreamsGroups : StreamsBroker
{
    protected override string Protocols => "classic,consumer";
}
