namespace Platform.Streams.Tests.Cluster;

public sealed class OtherClusterTests(BrokerWithoutStreamsGroups broker) : IClassFixture<BrokerWithoutStreamsGroups>
{
    [Fact]
    public Task Without_streams_groups_a_classic_group_shares_the_tasks() => SharedWork.CountsExactlyOnceAsync(broker.BootstrapServers);

    [Fact, Requires(Need.ApacheKafka)]
    [Trait("Suite", "Slow")]
    public async Task The_library_runs_against_Apache_Kafka_with_both_group_protocols()
    {
        await using var kafka = new KafkaProcess(Implementation.ApacheKafka);
        await kafka.StartAsync();
        await Task.WhenAll(
            SharedWork.CountsExactlyOnceAsync(kafka.BootstrapServers, StreamsGroupProtocol.Streams),
            SharedWork.CountsExactlyOnceAsync(kafka.BootstrapServers, StreamsGroupProtocol.Classic));
    }
}
