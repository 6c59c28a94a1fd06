using Platform.Client.Admin;
using Platform.Client.Observability;

namespace Platform.Client.Tests.Observability;

/// <summary>Where the HTTP port of a broker is, from its setting and from its host in the metadata.</summary>
public sealed class BrokerAddressTests
{
    [Theory]
    [InlineData("0.0.0.0:9644", "broker-1", "http://broker-1:9644/")]
    [InlineData(":9644", "10.0.0.1", "http://10.0.0.1:9644/")]
    [InlineData("[::]:9644", "fd00::1", "http://[fd00::1]:9644/")]
    [InlineData("*:9644", "::1", "http://[::1]:9644/")]
    [InlineData("[::1]:9644", "fd00::1", "http://[::1]:9644/")]
    public void An_address_of_either_kind_is_found(string listener, string host, string address) =>
        Assert.Equal(address, BrokerHttp.AddressOf(listener, host)!.ToString());

    [Fact]
    public async Task A_broker_whose_setting_makes_no_address_is_named_and_the_others_are_asked()
    {
        await using var brokers = new FakeCluster(2);
        brokers.Interfere(exchange => exchange.Request is DescribeConfigsRequest ? new Reaction.Respond(new DescribeConfigsResponse
        {
            Results =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Broker,
                    ResourceName = $"{exchange.Broker.Id}",
                    Configs = exchange.Broker.Id == 1 ? [new() { Name = BrokerHttp.Listener, Value = "no host:9644" }] : [],
                },
            ],
        }) : null);
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = brokers.BootstrapServers });

        var events = await new ClusterEventReader(admin).ReadAsync();

        Assert.Equal(["broker 1 does not respond: platform.http.listener is no host:9644, which is not a valid address",
            "broker 2 has no platform.http.listener"], events.Missing);
    }

    [Fact]
    public async Task A_broker_that_is_slower_than_the_default_timeout_is_read_with_a_longer_one()
    {
        using var http = new RecordingServer();
        http.Respond = static _ =>
        {
            Thread.Sleep(TimeSpan.FromSeconds(3));
            return (200, "[]");
        };
        var configs = new DescribeConfigsResponse
        {
            Results =
            [
                new()
                {
                    ResourceType = (sbyte)ConfigResourceType.Broker,
                    ResourceName = "1",
                    Configs = [new() { Name = BrokerHttp.Listener, Value = new Uri(http.Url).Authority }],
                },
            ],
        };
        await using var brokers = new FakeCluster(1);
        brokers.Interfere(exchange => exchange.Request is DescribeConfigsRequest ? new Reaction.Respond(configs) : null);
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = brokers.BootstrapServers });

        var events = await new ClusterEventReader(admin) { BrokerTimeout = Eventually.Timeout }.ReadAsync();

        Assert.Empty(events.Missing);
    }
}
