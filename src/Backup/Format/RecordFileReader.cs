using System.Buffers;
using System.IO.Hashing;
using Platform.Backup.Stores;
using Platform.Protocol.Compression;

namespace Platform.Backup.Format;

/// <summary>Reads a record file in pieces of whole batches, and checks it against its entry in the manifest.</summary>
internal static class RecordFileReader
{
    /// <summary>The brokers' limit for the records of one batch.</summary>
    public const int MaxDecompressedBytes = 256 * 1024 * 1024;

    // Small enough to stay in the CPU cache between reading, hashing and copying.
    private const int BufferBytes = 256 * 1024;

    /// <summary>Calls <paramref name="onBatches"/> with memory that is valid until its task completes. The checksum is known only at the end.</summary>
    /// <exception cref="BackupException">The file is missing, truncated or corrupt.</exception>
    public static async Task ReadAsync(IBackupStore store, RecordFile file, Func<ReadOnlyMemory<byte>, ValueTask> onBatches, CancellationToken cancellation)
    {
        var path = $"{store}/{file.Name}";
        await using var content = await store.OpenAsync(file.Name, cancellation) ?? throw Unusable(path, "is missing");
        if (content.Length != file.Bytes)
            throw Unusable(path, $"is {(content.Length < file.Bytes ? "truncated" : "corrupt")}: it has {content.Length} bytes instead of {file.Bytes}");
        try
        {
            if (await ReadBatchesAsync(content, onBatches, cancellation) != file.Checksum)
                throw Unusable(path, "is corrupt: it does not match its checksum");
        }
        catch (Exception error) when (error is CorruptRecordException or CompressionException)
        {
            throw Unusable(path, $"is corrupt: {error.Message.TrimEnd('.')}");
        }
    }

    private static async Task<string> ReadBatchesAsync(Stream content, Func<ReadOnlyMemory<byte>, ValueTask> onBatches, CancellationToken cancellation)
    {
        var hash = new XxHash3();
        var buffer = ArrayPool<byte>.Shared.Rent(BufferBytes);
        var filled = 0;
        try
        {
            for (var remaining = content.Length; remaining > 0;)
            {
                cancellation.ThrowIfCancellationRequested();
                var wanted = (int)Math.Min(buffer.Length, remaining);
                content.ReadExactly(buffer, filled, wanted - filled);
                var (whole, nextBatchBytes) = Measure(buffer.AsSpan(0, wanted), remaining);
                hash.Append(buffer.AsSpan(0, whole));
                await onBatches(buffer.AsMemory(0, whole));
                remaining -= whole;
                filled = wanted - whole;
                var previous = buffer;
                if (nextBatchBytes > buffer.Length)
                    buffer = ArrayPool<byte>.Shared.Rent(nextBatchBytes);
                previous.AsSpan(whole, filled).CopyTo(buffer);
                if (previous != buffer)
                    ArrayPool<byte>.Shared.Return(previous);
            }
        }
        finally
        {
            ArrayPool<byte>.Shared.Return(buffer);
        }
        return Convert.ToHexStringLower(hash.GetCurrentHash());
    }

    // Returns the bytes of the whole batches, and the size of the following one if its header is there.
    private static (int Whole, int NextBatchBytes) Measure(ReadOnlySpan<byte> bytes, long remainingInFile)
    {
        var whole = 0;
        while (bytes.Length - whole >= RecordBatchHeader.Size)
        {
            var header = RecordBatchHeader.Read(bytes[whole..]);
            if (header.Magic != RecordBatchHeader.CurrentMagic || header.SizeInBytes < RecordBatchHeader.Size || header.SizeInBytes > remainingInFile - whole)
                throw new CorruptRecordException("a batch has an invalid header");
            if (header.SizeInBytes > bytes.Length - whole)
                return (whole, header.SizeInBytes);
            whole += header.SizeInBytes;
        }
        if (remainingInFile - whole is > 0 and < RecordBatchHeader.Size)
            throw new CorruptRecordException("it ends within a batch");
        return (whole, 0);
    }

    private static BackupException Unusable(string path, string problem) =>
        new($"{path} {problem}. Use a backup or topics that do not need this file (--backup, --exclude), or create a new backup with --full");
}
