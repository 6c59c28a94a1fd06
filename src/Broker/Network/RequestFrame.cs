using System.Buffers;
using Platform.Storage;

namespace Platform.Broker.Network;

/// <summary>Owns a request's buffer and its reserved memory. The first disposal releases both, from any thread.</summary>
internal sealed class RequestFrame : IDisposable
{
    private readonly RequestMemoryPool _pool;
    private readonly int _length;
    private byte[]? _buffer;
    private bool _isHeldForDisk;

    /// <summary>Takes over a reservation of <paramref name="length"/> bytes, even if the allocation fails.</summary>
    public RequestFrame(RequestMemoryPool pool, int length, int readAheadBytes)
    {
        _pool = pool;
        _length = length;
        try
        {
            var size = length + readAheadBytes;
            _buffer = IsReused ? ArrayPool<byte>.Shared.Rent(size) : GC.AllocateUninitializedArray<byte>(size);
        }
        catch
        {
            pool.Release(length);
            throw;
        }
    }

    public byte[] Buffer => _buffer ?? throw new ObjectDisposedException(nameof(RequestFrame));

    private bool IsReused => _length <= MemoryLimit.OfProcess.PooledBuffer;

    /// <inheritdoc cref="RequestMemoryPool.TryHoldForDisk"/>
    public bool TryHoldForDisk(bool ignoreLimit) => _isHeldForDisk = _isHeldForDisk || _pool.TryHoldForDisk(_length, ignoreLimit);

    /// <inheritdoc/>
    public void Dispose()
    {
        if (Interlocked.Exchange(ref _buffer, null) is not { } buffer)
            return;
        if (IsReused)
            ArrayPool<byte>.Shared.Return(buffer);
        if (_isHeldForDisk)
            _pool.EndHoldForDisk(_length);
        _pool.Release(_length);
    }
}
