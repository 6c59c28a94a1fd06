using Platform.Broker.Network.Sockets;
using Platform.Broker.Network.Transport;
using Platform.Storage;
using Platform.Storage.FileSystem;

namespace Platform.Broker.Network;

/// <summary>What one connection, and all of them together, may take.</summary>
internal sealed record ConnectionLimits
{
    /// <summary>Largest request in bytes (socket.request.max.bytes).</summary>
    public int MaxRequestBytes { get; init; } = 100 * 1024 * 1024;

    /// <summary>Requests of one connection in the making at once (platform.connection.max.in.flight); 1 is Kafka's own order.</summary>
    public int MaxInFlightPerConnection { get; init; } = 512;

    /// <summary>Connections of the whole node (max.connections); asked for each, as it changes while the node runs.</summary>
    public Func<int> MaxConnections { get; init; } = static () => int.MaxValue;

    /// <summary>Connections from one address (max.connections.per.ip); asked for each, too.</summary>
    public Func<int> MaxConnectionsPerIp { get; init; } = static () => int.MaxValue;

    /// <summary>Limits of some hosts in its place (max.connections.per.ip.overrides), as the setting is written.</summary>
    public Func<string> MaxConnectionsPerIpOverrides { get; init; } = static () => "";

    /// <summary>Descriptors that connections may take.</summary>
    public int MaxDescriptors { get; init; } = DescriptorLimit.ForConnections;

    /// <summary>Idle time after which a connection is closed, in ms (connections.max.idle.ms); never when negative.</summary>
    public long MaxIdleMs { get; init; } = 600_000;

    /// <summary>Time without a byte after which a client that has sent part of a request, or has not logged in, is given up, in ms
    /// (platform.request.receive.timeout.ms).</summary>
    public long MaxStallMs { get; init; } = 30_000;

    /// <summary>Bytes of all request frames in memory (queued.max.request.bytes).</summary>
    public long MaxQueuedBytes { get; init; } = MemoryLimit.OfProcess.DefaultQueuedRequests;

    /// <summary>Buffer sizes and backlog of the sockets.</summary>
    public SocketSettings Sockets { get; init; } = new();
}

/// <summary>Where to listen. Port 0 takes a free one.</summary>
internal sealed record ListenerOptions(string Name, string Host, int Port, bool IsController)
{
    /// <summary>True when only nodes of the cluster come here: clients that take all connections must not keep them out.</summary>
    public bool IsForNodes { get; init; } = IsController;

    /// <summary>Its own connection limits; null when it has only those of the broker.</summary>
    public ListenerLimits? Limits { get; init; }

    /// <summary>What protects its connections; null when they are open to everybody.</summary>
    public IListenerSecurity? Security { get; init; }

    /// <summary>A bound socket to use instead of <see cref="Port"/>; null to create one.</summary>
    public System.Net.Sockets.Socket? Socket { get; init; }
}
