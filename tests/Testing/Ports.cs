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

    public static async Task<bool> IsListeningAsync(int port)
    {
        using var client = new TcpClient();
        return await Record.ExceptionAsync(() => client.ConnectAsync(IPAddress.Loopback, port)) is null;
    }

    // Only one process can hold the UDP port of the same number, and the system releases it when that process ends.
    private static bool TryClaim(int port)
    {
        var claim = new Socket(AddressFamily.InterNetwork, SocketType.Dgram, ProtocolType.Udp);
        lock (Claims)
            Claims.Add(claim);
        return TryBind(claim, new IPEndPoint(IPAddress.Loopback, port));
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
        catch (SocketException error)
            when (error.SocketErrorCode is SocketError.AddressAlreadyInUse or SocketError.AccessDenied)
        {
            // Windows denies access to the ports that Hyper-V reserves.
            return false;
        }
    }
}
