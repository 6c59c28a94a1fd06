using Platform.Client.Network;

namespace Platform.Broker.Tests.Hosting;

/// <summary>A client's name for its library goes into metrics, so Kafka allows only a few characters in it (KIP-511).</summary>
public sealed class SoftwareNameTests
{
    [Fact]
    public async Task Letters_and_digits_are_taken_with_dots_and_dashes_between_them()
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        using var connection = await BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(cluster.BootstrapServers), new ClientOptions());
        var taken = new List<string>();

        foreach (var name in new[] { "a", "apache-kafka-java", "2.16.0-RC1", "", "-a", "a.", "a b", "a_b", "ä", "a\n" })
        {
            var answer = await connection.SendAsync(new ApiVersionsRequest { ClientSoftwareName = name, ClientSoftwareVersion = "1" });
            if (answer.ErrorCode != ErrorCode.InvalidRequest)
                taken.Add(name);
        }

        Assert.Equal(["a", "apache-kafka-java", "2.16.0-RC1"], taken);
    }

    [Theory]
    [InlineData("apache-kafka-java", false)]
    [InlineData(BrokerConnection.SoftwareName, true)]
    public async Task Only_our_own_client_sees_the_APIs_that_Kafka_does_not_have(string name, bool seesExtensions)
    {
        await using var cluster = await TestCluster.StartAsync(["broker,controller"]);
        using var connection = await BrokerConnection.ConnectAsync(BrokerEndpoint.Parse(cluster.BootstrapServers), new ClientOptions());

        var answer = await connection.SendAsync(new ApiVersionsRequest { ClientSoftwareName = name, ClientSoftwareVersion = "1" });

        Assert.Equal(seesExtensions, answer.ApiKeys.Exists(api => api.ApiKey == (short)ApiKey.UndeleteTopic));
    }
}
