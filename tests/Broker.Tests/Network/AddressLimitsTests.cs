using System.Net;
using System.Net.Sockets;
using Microsoft.Extensions.Logging.Abstractions;
using Platform.Broker.Network;
using Platform.Cluster.Configuration;

namespace Platform.Broker.Tests.Network;

public sealed class AddressLimitsTests
{
    private const int ForAll = 10;

    private readonly AddressLimits _limits;
    private string _overrides = "";
    private int _lookups;

    public AddressLimitsTests() => _limits = new AddressLimits(
        new ConnectionLimits { MaxConnectionsPerIp = () => ForAll, MaxConnectionsPerIpOverrides = () => _overrides }, NullLogger.Instance, Resolve);

    [Theory]
    [InlineData("192.0.2.7:200", "192.0.2.7", 200)]
    [InlineData("192.0.2.7:200", "192.0.2.8", ForAll)]
    [InlineData(" 192.0.2.1:5 , 192.0.2.7 : 0 ", "192.0.2.7", 0)]
    [InlineData("2001:DB8:0:0:0:0:0:1:30", "2001:db8::1", 30)]
    [InlineData("[2001:db8::1]:30", "2001:db8::1", 30)]
    [InlineData("app-1:50", "192.0.2.11", 50)]
    [InlineData("app-1:50", "192.0.2.12", 50)]
    [InlineData("gone:50,192.0.2.7:200", "192.0.2.7", 200)]
    public void A_host_that_is_named_has_its_own_limit(string overrides, string address, int expected)
    {
        _overrides = overrides;

        Assert.Equal((expected, expected == ForAll ? "max.connections.per.ip" : "max.connections.per.ip.overrides"), _limits.Of(address));
    }

    [Fact]
    public void Names_are_looked_up_only_when_the_setting_changes()
    {
        _overrides = "app-1:50";
        Assert.Equal([50, 50], [_limits.Of("192.0.2.11").Max, _limits.Of("192.0.2.11").Max]);

        _overrides = "app-1:60";

        Assert.Equal(60, _limits.Of("192.0.2.11").Max);
        Assert.Equal(2, _lookups);
    }

    [Theory]
    [InlineData("192.0.2.7")]
    [InlineData("192.0.2.7:many")]
    [InlineData("192.0.2.7:-1")]
    [InlineData(":5")]
    [InlineData("a:5;b:6")]
    public void What_is_no_host_and_count_is_refused(string overrides)
    {
        var error = Assert.Throws<ConfigException>(() => BrokerConfig.Parse($"max.connections.per.ip.overrides={overrides}"));

        Assert.Contains("a list of host:count", error.Message, StringComparison.Ordinal);
    }

    private IPAddress[] Resolve(string host)
    {
        _lookups++;
        return host == "app-1" ? [IPAddress.Parse("192.0.2.11"), IPAddress.Parse("192.0.2.12")] : throw new SocketException((int)SocketError.HostNotFound);
    }
}
