using System.Runtime.InteropServices;
using System.Runtime.Versioning;

namespace Platform.Broker.Network.Sockets;

/// <summary>The calls of libc that sockets are served with. The numbers are the same on x64 and arm64.</summary>
[SupportedOSPlatform("linux")]
internal static partial class Linux
{
    public const int Interrupted = 4;
    public const int WouldBlock = 11;
    public const int CloseOnExec = 0x80000;
    public const int Peek = 0x2;
    public const int NoSignal = 0x4000;
    public const int More = 0x8000;
    private const int SocketLevel = 1;
    private const int ReceiveLowWatermark = 18;

    [LibraryImport("libc", EntryPoint = "epoll_create1", SetLastError = true)]
    public static partial int EpollCreate(int flags);

    [LibraryImport("libc", EntryPoint = "epoll_ctl", SetLastError = true)]
    public static partial int EpollControl(int epoll, int operation, SafeHandle socket, ReadOnlySpan<byte> epollEvent);

    [LibraryImport("libc", EntryPoint = "epoll_wait", SetLastError = true)]
    public static partial int EpollWait(int epoll, Span<byte> events, int maxEvents, int timeoutMs);

    [LibraryImport("libc", EntryPoint = "recv", SetLastError = true)]
    public static partial nint Receive(SafeHandle socket, Span<byte> buffer, nint count, int flags);

    [LibraryImport("libc", EntryPoint = "send", SetLastError = true)]
    public static partial nint Send(SafeHandle socket, ReadOnlySpan<byte> bytes, nint count, int flags);

    [LibraryImport("libc", EntryPoint = "sendfile", SetLastError = true)]
    public static partial nint SendFile(SafeHandle socket, SafeHandle file, ref long position, nint count);

    [LibraryImport("libc", EntryPoint = "timerfd_create", SetLastError = true)]
    public static partial int TimerCreate(int clock, int flags);

    [LibraryImport("libc", EntryPoint = "timerfd_settime", SetLastError = true)]
    public static partial int TimerSet(SafeHandle timer, int flags, ReadOnlySpan<long> setting, nint previous);

    /// <summary>Sets the bytes from which epoll reports a socket as readable. A sandbox may reject it.</summary>
    public static bool TrySetReceiveLowWatermark(SafeHandle socket, int bytes) =>
        SetSocketOption(socket, SocketLevel, ReceiveLowWatermark, bytes, sizeof(int)) == 0;

    [LibraryImport("libc", EntryPoint = "setsockopt")]
    private static partial int SetSocketOption(SafeHandle socket, int level, int option, in int value, int size);

    /// <summary>Why the last call of this thread failed.</summary>
    public static IOException LastError() => new(Marshal.GetLastPInvokeErrorMessage(), Marshal.GetLastPInvokeError());
}
