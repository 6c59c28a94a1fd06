using System.Net.Sockets;
using System.Runtime.InteropServices;
using System.Runtime.Versioning;
using Platform.Storage.FileSystem;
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

    /// <summary>A larger buffer is filled directly, without a copy.</summary>
    private const int MaxReadAheadForBytes = 4 * 1024;

    // The bits of _state.
    private const int SendingFile = 1;
    private const int Closed = 2;

    private readonly Socket _socket;
    private readonly SafeHandle _handle;
    private readonly SocketWatch _watch;
    private readonly PendingReceive _pending;
    private int _receivesLeft = MaxReceivesPerTurn;
    private ReadAhead _ahead;
    private int _state;

    // SO_RCVLOWAT is at most this value.
    private volatile int _lowWatermark = 1;

    public PolledSocket(Socket socket, SocketPoller poller)
    {
        socket.Blocking = false;
        (_socket, _handle) = (socket, socket.SafeHandle);
        _watch = new SocketWatch(poller, _handle);
        _pending = new PendingReceive(_watch, OnReadable);
    }

    public override bool HasUnreadBytes => _socket.Available > 0;

    /// <inheritdoc/>
    public override bool CanSendFiles => true;

    /// <summary>True to fill small buffers from a larger receive.</summary>
    public bool ReadsAhead { get; init; }

    /// <inheritdoc/>
    public override ValueTask<int> ReceiveAsync(Memory<byte> buffer)
    {
        if (!_ahead.IsEmpty)
            return new(_ahead.Take(buffer.Span));
        if (_receivesLeft > 0 && TryReceive(buffer.Span) is { } count)
            return new(count);
        if (_lowWatermark != WakeupBytes && Linux.TrySetReceiveLowWatermark(_handle, WakeupBytes))
            _lowWatermark = WakeupBytes;
        return _pending.Begin(buffer);
    }

    public override bool TryWakeEarly()
    {
        try
        {
            return _lowWatermark > 1 && HasUnreadBytes && Linux.TrySetReceiveLowWatermark(_handle, 1);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            return false;
        }
    }

    /// <summary>Completes when a send would make progress, or a connect has ended.</summary>
    public ValueTask WhenWritableAsync() => _watch.WaitAsync(Readiness.Writable);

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
            if (slice.IsOnSlowDisk)
                await new ThreadSwitch(slice.Scheduler!.Queue);
            var sent = SendFile(slice, ref position, end);
            if (sent == 0)
                throw new EndOfStreamException(
                    $"the log was truncated while its records were being sent: {position - slice.Position} of {slice.SizeInBytes} bytes");
            if (position < end)
                await _watch.WaitAsync(Readiness.Writable);
        }
    }

    public override void ShutdownSend() => _socket.Shutdown(SocketShutdown.Send);

    /// <inheritdoc/>
    public override void Dispose()
    {
        _watch.Dispose();
        // Disposing waits for a sendfile, which can be stuck on the disk. The sender then disposes the socket.
        var before = Interlocked.Or(ref _state, Closed);
        if (before == SendingFile)
            Shutdown();
        else if (before == 0)
            _socket.Dispose();
    }

    private void Shutdown()
    {
        try
        {
            _socket.Shutdown(SocketShutdown.Both);
        }
        catch (Exception error) when (error is SocketException or ObjectDisposedException)
        {
            // The client or the sender has closed it meanwhile.
        }
    }

    // The file is held open for one call only, so that slow consumers do not take all descriptors.
    private int? SendFile(FileRecordsSlice slice, ref long position, long end)
    {
        using var file = slice.Lease();
        var source = file.Stream!.SafeFileHandle;
        var bytes = (int)(end - position);
        ObjectDisposedException.ThrowIf(Interlocked.CompareExchange(ref _state, SendingFile, 0) != 0, this);
        try
        {
            using var call = slice.Scheduler?.Activity?.Begin(DiskCallKind.Read, bytes) ?? default;
            return Count(Linux.SendFile(_handle, source, ref position, bytes));
        }
        finally
        {
            if (Interlocked.And(ref _state, ~SendingFile) != SendingFile)
                _socket.Dispose();
        }
    }

    private int? OnReadable(Memory<byte> buffer)
    {
        _receivesLeft = MaxReceivesPerTurn;
        return buffer.IsEmpty ? 0 : TryReceive(buffer.Span);
    }

    // Null when there is nothing yet.
    private int? TryReceive(Span<byte> buffer)
    {
        if (buffer.IsEmpty)
            return Count(Linux.Receive(_handle, stackalloc byte[1], 1, Linux.Peek)) is null ? null : 0;
        if (!ReadsAhead || buffer.Length >= MaxReadAheadForBytes)
            return Receive(buffer);
        var count = Receive(_ahead.Begin());
        _ahead.Commit(count ?? 0);
        return count > 0 ? _ahead.Take(buffer) : count;
    }

    private int? Receive(Span<byte> buffer)
    {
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
