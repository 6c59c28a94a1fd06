namespace Platform.Streams.Tests.Cluster;

public sealed class OtherClusterTests(BrokerWithoutStreamsGroups broker) : IClassFixture<BrokerWithoutStreamsGroups>
{
    [Fact]
    public Task Without_streams_groups_a_classic_group_shares_the_tasks() => SharedWork.CountsExactlyOnceAsync(broker.BootstrapServers);

    [JavaFact]
    [Trait("Suite", "Slow")]
    public async Task The_library_runs_against_Apache_Kafka_with_both_group_protocols()
    {
        var directory = Directory.CreateTempSubdirectory("platform-streams-apache-");
        await using (var kafka = await KafkaProcess.StartApacheAsync(directory.FullName))
        {
            await Task.WhenAll(
                SharedWork.CountsExactlyOnceAsync(kafka.BootstrapServers, StreamsGroupProtocol.Streams),
                SharedWork.CountsExactlyOnceAsync(kafka.BootstrapServers, StreamsGroupProtocol.Classic));
        }
        directory.Delete(recursive: true);
    }
}
