using System.Net.Sockets;

namespace Platform.Broker.Network.Sockets;

/// <summary>
/// .NET sets SO_REUSEADDR, which bind and listen need after a restart. Between these calls, Linux lets another socket
/// with that option take the port.
/// </summary>
internal static class AddressReuse
{
    private const int SocketLevel = 1;
    private const int ReuseAddress = 2;

    // The managed option also sets SO_REUSEPORT.
    public static void Set(Socket socket, bool isAllowed)
    {
        if (OperatingSystem.IsLinux())
            socket.SetRawSocketOption(SocketLevel, ReuseAddress, BitConverter.GetBytes(isAllowed ? 1 : 0));
    }
}
