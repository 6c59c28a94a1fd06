using Platform.Broker.Network.Sockets;

namespace Platform.Broker.Network.Transport;

/// <summary>How one listener protects its connections and finds out who is at their other end.</summary>
internal interface IListenerSecurity : IDisposable
{
    /// <summary>Makes a new connection ready for requests, which takes a handshake where it is encrypted. Whoever has to say who they are
    /// first gets a <see cref="ConnectionContext.Login"/>.</summary>
    ValueTask<IConnectionTransport> OpenAsync(ClientSocket socket, ConnectionContext connection);
}
