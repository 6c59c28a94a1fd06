namespace Platform.Cluster.Controller;

/// <summary>An attempt to open a TCP connection to a broker's registered port. Nothing is sent on the connection.</summary>
public readonly record struct BrokerProbe(int BrokerId, long BrokerEpoch, string Host, int Port, long StartedMs);

/// <summary>The result of a <see cref="BrokerProbe"/>.</summary>
public enum ProbeResult
{
    /// <summary>A process listens on the port.</summary>
    Accepted,

    /// <summary>The host is up, and nothing listens on the port.</summary>
    Refused,

    /// <summary>The name does not resolve, or the host did not respond. This proves nothing.</summary>
    Unanswered,
}
