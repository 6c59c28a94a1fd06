using System.Buffers;
using System.Buffers.Binary;

namespace Platform.Client.Network;

/// <summary>Cuts what a transport receives into frames, each contiguous in memory.</summary>
internal sealed class FrameReader(IBrokerTransport transport, int maxFrameBytes) : IDisposable
{
    /// <summary>Largest frame that can be read without a buffer of the caller.</summary>
    public const int BufferBytes = 32 * 1024;

    private const int SizeBytes = 4;
    private const int HeadBytes = SizeBytes + 4;
    private const int TlsAlert = 0x1503;
    private byte[] _buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
    private int _start;
    private int _end;

    private int Buffered => _end - _start;

    /// <summary>True if <see cref="TakeHead"/> may be called.</summary>
    public bool HasHead => Buffered >= HeadBytes;

    /// <summary>Receives more of the next frame's head. The caller passes the result to <see cref="OnReceived"/>.</summary>
    public ValueTask<int> ReceiveHeadAsync() => transport.ReceiveAsync(SpaceFor(HeadBytes));

    public void OnReceived(int count) => _end += Checked(count);

    /// <summary>The next frame's size and correlation id. The id is not consumed.</summary>
    public (int Size, int CorrelationId) TakeHead()
    {
        var size = BinaryPrimitives.ReadInt32BigEndian(_buffer.AsSpan(_start));
        if (size >> 16 == TlsAlert)
            throw new ProtocolException("this port uses TLS: set security.protocol to SSL or SASL_SSL");
        if (size < 4 || size > maxFrameBytes)
            throw new ProtocolException(
                $"a response declares {size} bytes, outside the range 4 to {maxFrameBytes}. Check that this is a Kafka port");
        _start += SizeBytes;
        return (size, BinaryPrimitives.ReadInt32BigEndian(_buffer.AsSpan(_start)));
    }

    /// <summary>Reads a frame of at most <see cref="BufferBytes"/>; the result is valid until the next read.</summary>
    public async ValueTask<ReadOnlyMemory<byte>> ReadInPlaceAsync(int size)
    {
        while (Buffered < size)
            OnReceived(await transport.ReceiveAsync(SpaceFor(size)));
        var frame = _buffer.AsMemory(_start, size);
        _start += size;
        return frame;
    }

    /// <summary>Fills <paramref name="destination"/> with the next bytes.</summary>
    public async ValueTask ReadIntoAsync(Memory<byte> destination)
    {
        var buffered = Math.Min(Buffered, destination.Length);
        _buffer.AsMemory(_start, buffered).CopyTo(destination);
        _start += buffered;
        for (destination = destination[buffered..]; !destination.IsEmpty;)
            destination = destination[Checked(await transport.ReceiveAsync(destination))..];
    }

    private Memory<byte> SpaceFor(int count)
    {
        if (_start == _end)
            _start = _end = 0;
        if (_start + count > _buffer.Length)
        {
            _buffer.AsSpan(_start, Buffered).CopyTo(_buffer);
            (_start, _end) = (0, Buffered);
        }
        return _buffer.AsMemory(_end);
    }

    private static int Checked(int received) =>
        received > 0 ? received : throw new EndOfStreamException("the broker closed the connection");

    public void Dispose()
    {
        ArrayPool<byte>.Shared.Return(_buffer);
        _buffer = [];
    }
}
