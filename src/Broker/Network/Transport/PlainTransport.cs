using System.Buffers;
using Platform.Broker.Network.Sockets;
using Platform.Storage;
using Platform.Storage.Segments;

namespace Platform.Broker.Network.Transport;

/// <summary>A socket as it is. Records that lie in a file go from the page cache to the socket without passing through this process.</summary>
internal sealed class PlainTransport(ClientSocket socket) : IConnectionTransport
{
    /// <summary>Records of so many bytes, on average over the partitions of a response, are copied: two system calls for each partition, and
    /// packets of their own, cost more.</summary>
    private const int SmallSliceBytes = 4 * 1024;

    /// <summary>The most bytes that are copied at once, so that a large response does not need a buffer of its own size.</summary>
    private const int MaxCopyBytes = 256 * 1024;

    /// <inheritdoc/>
    public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => socket.ReceiveAsync(buffer);

    /// <inheritdoc/>
    public ValueTask SendAsync(ProtocolWriter response)
    {
        if (response.Slices.Count == 0)
            return socket.SendAsync(response.Written);
        return !IsSmall(response) && socket.CanSendFiles && IsInFiles(response) ? SendFilesAsync(response) : SendCopiesAsync(response);
    }

    /// <inheritdoc/>
    public void Dispose() => socket.Dispose();

    private static bool IsSmall(ProtocolWriter response) => response.TotalLength <= (long)SmallSliceBytes * response.Slices.Count;

    private static bool IsInFiles(ProtocolWriter response)
    {
        foreach (var place in response.Slices)
            if (place.Slice is not FileRecordsSlice or FileRecordsSlice { IsOnSlowDisk: true, IsCached: true })
                return false;
        // All logs of a node are in one file system. Asking each slice would open all of their files at once.
        using var file = ((FileRecordsSlice)response.Slices[0].Slice).Lease();
        return file.Stream is not null;
    }

    private async ValueTask SendFilesAsync(ProtocolWriter response)
    {
        var sent = 0;
        for (var index = 0; index < response.Slices.Count; index++)
        {
            var place = response.Slices[index];
            var slice = (FileRecordsSlice)place.Slice;
            if (slice.SizeInBytes == 0)
                continue;
            await socket.SendAsync(response.Written[sent..place.Position], hasMore: true);
            await socket.SendFileAsync(slice);
            sent = place.Position;
        }
        if (sent < response.Position)
            await socket.SendAsync(response.Written[sent..]);
    }

    // Also for logs that lie in memory, as the simulator's do.
    private async ValueTask SendCopiesAsync(ProtocolWriter response)
    {
        var copy = ArrayPool<byte>.Shared.Rent((int)Math.Min(response.TotalLength, MaxCopyBytes));
        try
        {
            var reader = new ResponseReader(response);
            while (await reader.ReadAsync(copy) is > 0 and var count)
                await socket.SendAsync(copy.AsMemory(0, count));
        }
        catch (CorruptLogException error)
        {
            // A follower truncates its log in normal operation, so this is reported like a short sendfile and not as corruption.
            throw new EndOfStreamException($"the log was truncated while its records were being sent: {error.Message}", error);
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(copy);
        }
    }
}
