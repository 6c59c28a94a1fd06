using System.Text.Json;
using Platform.Streams.Records;
using Platform.Streams.State;
using RocksDbSharp;

namespace Platform.Streams.Storage;

/// <summary>How far a store has applied one partition of its changelog.</summary>
/// <param name="TopicId">Detects a topic that was deleted and created again.</param>
/// <param name="Offset">The offset of the first record that is not applied.</param>
/// <param name="WrittenAt">When the checkpoint was written.</param>
/// <param name="RecordsEnd">The offset after the last applied record, without the markers that follow it.</param>
internal sealed record Checkpoint(string TopicId, long Offset, DateTimeOffset WrittenAt, long RecordsEnd = 0)
{
    /// <summary>The last applied record, if known. It exposes a log that was truncated and has grown back.</summary>
    public RecordFingerprint? LastRecord { get; init; }
}

/// <summary>The keys of the shared database that start with one prefix. After the prefix, a 0 marks a checkpoint and a 1 marks an entry.</summary>
internal sealed class RocksStore(StateDirectory directory, byte[] prefix) : IByteStore
{
    private const byte CheckpointPart = 0;
    private const byte EntriesPart = 1;
    private const int FirstPageEntries = 64;
    private const int MaxPageEntries = 1_024;
    private const int MaxPageBytes = 1 << 20;

    public byte[]? Get(ReadOnlySpan<byte> key) => Read([.. prefix, EntriesPart, .. key]);

    // Reading in pages keeps no native iterator open while the caller works.
    public IEnumerable<KeyValuePair<byte[], byte[]>> Scan(byte[] from, byte[] to)
    {
        for (var size = FirstPageEntries; ; size = Math.Min(MaxPageEntries, size * 2))
        {
            var page = ReadPage(from, to, size, out var hasMore);
            foreach (var entry in page)
                yield return entry;
            if (!hasMore)
                yield break;
            from = [.. page[^1].Key, 0];
        }
    }

    public void Apply(IReadOnlyList<StoreWrite> writes) => Apply(writes, 0, null);

    /// <summary>Applies changes together with their checkpoint, so a crash cannot separate them.</summary>
    public void Apply(IReadOnlyList<StoreWrite> writes, int partition, Checkpoint? checkpoint)
    {
        if (writes.Count == 0 && checkpoint is null)
            return;
        using var lease = directory.Use();
        using var batch = new WriteBatch();
        foreach (var (key, value) in writes)
        {
            byte[] stored = [.. prefix, EntriesPart, .. key];
            if (value is null)
                batch.Delete(stored);
            else
                batch.Put(stored, value);
        }
        if (checkpoint is not null)
            batch.Put(CheckpointKey(partition), JsonSerializer.SerializeToUtf8Bytes(checkpoint));
        lease.Database.Write(batch);
    }

    public Checkpoint? ReadCheckpoint(int partition) => Read(CheckpointKey(partition)) is { } json ? JsonSerializer.Deserialize<Checkpoint>(json) : null;

    public void Clear()
    {
        var end = ByteKeys.EndOf(prefix);
        using var lease = directory.Use();
        using var batch = new WriteBatch();
        batch.DeleteRange(prefix, (ulong)prefix.Length, end, (ulong)end.Length);
        lease.Database.Write(batch);
    }

    private byte[] CheckpointKey(int partition) => [.. prefix, CheckpointPart, .. ByteKeys.Of(partition)];

    private byte[]? Read(byte[] key)
    {
        using var lease = directory.Use();
        return lease.Database.Get(key);
    }

    private List<KeyValuePair<byte[], byte[]>> ReadPage(byte[] from, byte[] to, int size, out bool hasMore)
    {
        var page = new List<KeyValuePair<byte[], byte[]>>();
        using var lease = directory.Use();
        // Without the bound, the iterator would step over the tombstones that follow the range.
        var options = new ReadOptions().SetIterateUpperBound([.. prefix, EntriesPart, .. to]);
        using (var iterator = lease.Database.NewIterator(readOptions: options))
        {
            iterator.Seek((byte[])[.. prefix, EntriesPart, .. from]);
            for (var bytes = 0L; page.Count < size && bytes < MaxPageBytes && iterator.Valid(); iterator.Next())
            {
                page.Add(new(iterator.GetKeySpan()[(prefix.Length + 1)..].ToArray(), iterator.Value()));
                bytes += page[^1].Key.Length + page[^1].Value.Length;
            }
            hasMore = iterator.Valid();
            // An iterator also ends at a read error, which must not look like missing rows.
            Native.Instance.rocksdb_iter_get_error(iterator.Handle);
        }
        GC.KeepAlive(options);
        return page;
    }
}
