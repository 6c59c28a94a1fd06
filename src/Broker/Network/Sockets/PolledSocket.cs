using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Platform.Storage.Segments;

namespace Platform.Broker.Network.Sockets;

/// <summary>A socket that our own threads wait for. No asynchronous call of the framework may touch it: from then on the framework's
/// thread would wake for every packet, too.</summary>
[SupportedOSPlatform("linux")]
internal sealed class PolledSocket : ClientSocket
{
    /// <summary>A client that always has more goes to the end of the line after so many receives.</summary>
    private const int MaxReceivesPerTurn = 8;

    /// <summary>While so many bytes are copied, more have often come.</summary>
    private const int LargeReceiveBytes = 16 * 1024;

    private readonly Socket _socket;
    private readonly SafeHandle _handle;
    private readonly SocketWatch _watch;
    private int _receivesLeft = MaxReceivesPerTurn;

    public PolledSocket(Socket socket, SocketPoller poller)
    {
        socket.Blocking = false;
        (_socket, _handle) = (socket, socket.SafeHandle);
        _watch = new SocketWatch(poller, _handle);
    }

    /// <inheritdoc/>
    public override bool CanSendFiles => true;

    /// <inheritdoc/>
    public override ValueTask<int> ReceiveAsync(Memory<byte> buffer) =>
        _receivesLeft > 0 && TryReceive(buffer.Span) is { } count ? new(count) : ReceiveLaterAsync(buffer);

    /// <inheritdoc/>
    public override ValueTask SendAsync(ReadOnlyMemory<byte> bytes, bool hasMore = false)
    {
        var rest = bytes[Send(bytes.Span, hasMore)..];
        return rest.IsEmpty ? ValueTask.CompletedTask : SendLaterAsync(rest, hasMore);
    }

    /// <inheritdoc/>
    public override async ValueTask SendFileAsync(FileRecordsSlice slice)
    {
        var position = slice.Position;
        var end = position + slice.SizeInBytes;
        while (position < end)
        {
            var sent = SendFile(slice, ref position, end);
            if (sent == 0)
                throw new EndOfStreamException(
                    $"the log was truncated while its records were being sent: {position - slice.Position} of {slice.SizeInBytes} bytes");
            if (position < end)
                await _watch.WaitAsync(Readiness.Writable);
        }
    }

    /// <inheritdoc/>
    public override void Dispose()
    {
        _watch.Dispose();
        _socket.Dispose();
    }

    // The file is held open for one call only, so that slow consumers do not take all descriptors.
    private int? SendFile(FileRecordsSlice slice, ref long position, long end)
    {
        using var file = slice.Lease();
        return Count(Linux.SendFile(_handle, file.Stream!.SafeFileHandle, ref position, (nint)(end - position)));
    }

    private async ValueTask<int> ReceiveLaterAsync(Memory<byte> buffer)
    {
        while (true)
        {
            await _watch.WaitAsync(Readiness.Readable);
            _receivesLeft = MaxReceivesPerTurn;
            if (buffer.IsEmpty)
                return 0;
            if (TryReceive(buffer.Span) is { } count)
                return count;
        }
    }

    // Null when there is nothing yet.
    private int? TryReceive(Span<byte> buffer)
    {
        if (buffer.IsEmpty)
            return Count(Linux.Receive(_handle, stackalloc byte[1], 1, Linux.Peek)) is null ? null : 0;
        var count = Count(Linux.Receive(_handle, buffer, buffer.Length, 0));
        var mayHaveMore = count == buffer.Length || count >= LargeReceiveBytes;
        _receivesLeft = mayHaveMore ? _receivesLeft - 1 : 0;
        return count;
    }

    private async ValueTask SendLaterAsync(ReadOnlyMemory<byte> bytes, bool hasMore)
    {
        while (!bytes.IsEmpty)
        {
            await _watch.WaitAsync(Readiness.Writable);
            bytes = bytes[Send(bytes.Span, hasMore)..];
        }
    }

    private int Send(ReadOnlySpan<byte> bytes, bool hasMore) =>
        Count(Linux.Send(_handle, bytes, bytes.Length, Linux.NoSignal | (hasMore ? Linux.More : 0))) ?? 0;

    // The bytes that a call moved; null when it has to be made again later.
    private static int? Count(nint result) =>
        result >= 0 ? (int)result : Marshal.GetLastPInvokeError() is Linux.WouldBlock or Linux.Interrupted ? null : throw Linux.LastError();
}
