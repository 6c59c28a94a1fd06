using System.Net;
using System.Net.Sockets;

namespace Platform.Testing;

/// <summary>
/// Ports for servers that must be told theirs before they run, or that come back on the same one. A port from port 0 will not do: as soon
/// as it is closed, the system may give it to another test. These lie below the ports that the system gives away.
/// </summary>
public static class Ports
{
    private const int First = 20_000;
    private const int End = 32_000;

    private static readonly List<Socket> Claims = [];

    /// <summary>A port that is free, and that no other test gets while this process runs.</summary>
    public static int Free()
    {
        while (true)
        {
            var port = Random.Shared.Next(First, End);
            if (TryClaim(port) && IsUnused(port))
                return port;
        }
    }

    /// <summary>As many as are wanted.</summary>
    public static int[] Free(int count) => [.. Enumerable.Range(0, count).Select(_ => Free())];

    // An abstract Unix socket is a name that only one process can have, and that ends with it.
    private static bool TryClaim(int port)
    {
        var claim = new Socket(AddressFamily.Unix, SocketType.Stream, ProtocolType.Unspecified);
        lock (Claims)
            Claims.Add(claim);
        return TryBind(claim, new UnixDomainSocketEndPoint($"\0platform-test-port-{port}"));
    }

    private static bool IsUnused(int port)
    {
        using var probe = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp);
        return TryBind(probe, new IPEndPoint(IPAddress.Any, port));
    }

    private static bool TryBind(Socket socket, EndPoint address)
    {
        try
        {
            socket.Bind(address);
            return true;
        }
        catch (SocketException error) when (error.SocketErrorCode == SocketError.AddressAlreadyInUse)
        {
            return false;
        }
    }
}
