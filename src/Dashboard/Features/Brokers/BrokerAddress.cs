using Platform.Cluster.Configuration;
using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Brokers;

/// <summary>Where people reach a broker, who may have another way to it than the dashboard has.</summary>
internal static class BrokerAddress
{
    public static string AddressFor(this BrokerState broker, TerminalOptions people) =>
        people.AddressOf?.Invoke(broker.Id) ?? (broker.Host.Length == 0 ? Fmt.Unknown : new HostAndPort(broker.Host, broker.Port).ToString());
}
