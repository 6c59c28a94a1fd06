using System.Net;
using System.Net.Sockets;

namespace Platform.Broker.Network;

/// <summary>How many connections may come from an address.</summary>
internal sealed class AddressLimits(ConnectionLimits limits, ILogger logger, Func<string, IPAddress[]>? resolve = null)
{
    private readonly Func<string, IPAddress[]> _resolve = resolve ?? Dns.GetHostAddresses;

    // Names are looked up once for each value of the setting, as in Kafka: no connection after the first waits for DNS.
    private volatile Overrides _overrides = new("", []);

    /// <summary>An address as people write it in settings and access rules, also where the listener takes both kinds of addresses.</summary>
    public static string TextOf(IPAddress address) => (address.IsIPv4MappedToIPv6 ? address.MapToIPv4() : address).ToString();

    /// <summary>The limit of an address, and the setting that it comes from.</summary>
    public (int Max, string Setting) Of(string address)
    {
        var (text, overrides) = (limits.MaxConnectionsPerIpOverrides(), _overrides);
        if (overrides.Text != text)
            _overrides = overrides = Read(text);
        return overrides.ByAddress.TryGetValue(address, out var max) ? (max, BrokerConfigs.MaxConnectionsPerIpOverrides.Name)
            : (limits.MaxConnectionsPerIp(), BrokerConfigs.MaxConnectionsPerIp.Name);
    }

    private Overrides Read(string text)
    {
        var byAddress = new Dictionary<string, int>();
        foreach (var (host, max) in HostLimits.Parse(text))
        {
            foreach (var address in AddressesOf(host))
                byAddress[TextOf(address)] = max;
        }
        return new Overrides(text, byAddress);
    }

    private IPAddress[] AddressesOf(string host)
    {
        try
        {
            return IPAddress.TryParse(host, out var address) ? [address] : _resolve(host);
        }
        catch (Exception error) when (error is SocketException or ArgumentException)
        {
            logger.HostOfLimitUnknown(host, error.Message);
            return [];
        }
    }

    private sealed record Overrides(string Text, Dictionary<string, int> ByAddress);
}
