using System.Net.Sockets;

namespace Platform.Broker.Network.Sockets;

/// <summary>The socket options of listeners. Kafka's defaults are not applied: a fixed buffer size turns off the kernel's auto-tuning.</summary>
internal sealed record SocketSettings
{
    private const int DefaultBacklog = 512;

    /// <summary>socket.send.buffer.bytes; null leaves the size to the kernel.</summary>
    public int? SendBufferBytes { get; init; }

    /// <summary>socket.receive.buffer.bytes; null leaves the size to the kernel.</summary>
    public int? ReceiveBufferBytes { get; init; }

    /// <summary>socket.listen.backlog.size.</summary>
    public int Backlog { get; init; } = DefaultBacklog;

    /// <summary>The options that a node's configuration sets explicitly.</summary>
    public static SocketSettings From(BrokerConfig config) => new()
    {
        SendBufferBytes = Configured(config, BrokerConfigs.SocketSendBufferBytes),
        ReceiveBufferBytes = Configured(config, BrokerConfigs.SocketReceiveBufferBytes),
        Backlog = Configured(config, BrokerConfigs.SocketListenBacklogSize) ?? DefaultBacklog,
    };

    /// <summary>Sets the options on a listener, from which accepted sockets inherit them. The receive buffer must be set before
    /// the handshake, which fixes the TCP window scale.</summary>
    public void ApplyTo(Socket listener)
    {
        listener.SetSocketOption(SocketOptionLevel.Socket, SocketOptionName.KeepAlive, true);
        if (SendBufferBytes is { } sendBytes)
            listener.SendBufferSize = sendBytes;
        if (ReceiveBufferBytes is { } receiveBytes)
            listener.ReceiveBufferSize = receiveBytes;
    }

    private static int? Configured(BrokerConfig config, ConfigKey<int> key) =>
        config.Properties.ContainsKey(key.Name) && config[key] > 0 ? config[key] : null;
}
