using System.Buffers.Binary;
using Platform.Storage.FileSystem;

namespace Platform.Storage.Indexes;

/// <summary>
/// <c>.txnindex</c>: the transactions that were aborted by a marker in this segment, in the order of the markers.
/// Kafka's layout: version int16, producer id, first offset, last offset and last stable offset, each int64. There is
/// no file as long as nothing was aborted. New entries are in memory until the segment is flushed; after a crash they
/// are found again in the log.
/// </summary>
internal sealed class TransactionIndex(IFileSystem files, SegmentPath path, long fileLength) : MovableFile(files, path)
{
    internal const int EntrySize = 34;
    private const short Version = 0;

    private readonly AbortedTransactionList _entries = new();
    private volatile bool _loaded = fileLength == 0;
    private int _count = (int)(fileLength / EntrySize);
    private int _written = (int)(fileLength / EntrySize);
    private bool _flushed = true;
    private bool _deleted;

    // Both count up. They are equal while the partition's checksum file describes the entries.
    private int _changes;
    private int _checksummedChanges;

    internal int Count => Volatile.Read(ref _count);

    /// <summary>Offset of the newest marker in the index; -1 when it is empty.</summary>
    internal long LastOffset
    {
        get
        {
            if (Count == 0)
                return -1;
            lock (Sync)
                return Entries().Count == 0 ? -1 : _entries[^1].LastOffset;
        }
    }

    /// <summary>True when entries wait for a flush.</summary>
    internal bool IsUnflushed
    {
        get
        {
            lock (Sync)
                return !_flushed;
        }
    }

    /// <summary>Recovery drops the entries that have no checksum, so the recovery point must not pass them.</summary>
    internal bool NeedsChecksum => Volatile.Read(ref _checksummedChanges) != Changes;

    internal int Changes => Volatile.Read(ref _changes);

    /// <param name="changes">The value of <see cref="Changes"/> before the entries were read for the checksum.</param>
    internal void OnChecksumWritten(int changes) => Volatile.Write(ref _checksummedChanges, changes);

    /// <summary>Adds an entry behind all others.</summary>
    internal void Append(in AbortedTransaction aborted)
    {
        lock (Sync)
        {
            Entries().Add(aborted);
            _count = _entries.Count;
            _flushed = false;
            _changes++;
        }
    }

    /// <summary>Adds to <paramref name="found"/> what was aborted between two offsets.</summary>
    /// <returns>True when later segments need not be looked at.</returns>
    internal bool Collect(long fetchOffset, long upperBound, ref List<AbortedTransaction>? found)
    {
        if (Count == 0)
            return false;
        if (!_loaded)
        {
            lock (Sync)
                Entries();
        }
        foreach (var aborted in _entries.From(fetchOffset))
        {
            if (aborted.FirstOffset < upperBound)
                (found ??= []).Add(aborted);
            if (aborted.LastStableOffset >= upperBound)
                return true;
        }
        return false;
    }

    /// <summary>All entries.</summary>
    internal AbortedTransaction[] ToArray()
    {
        lock (Sync)
            return [.. Entries().Snapshot];
    }

    /// <summary>All entries as the file holds them.</summary>
    internal byte[] Encode()
    {
        lock (Sync)
        {
            var entries = Entries();
            var bytes = new byte[entries.Count * EntrySize];
            for (var i = 0; i < entries.Count; i++)
                Encode(entries[i], bytes.AsSpan(i * EntrySize));
            return bytes;
        }
    }

    /// <summary>Drops the entries whose marker lies at or behind an offset.</summary>
    internal void TruncateTo(long offset)
    {
        if (Count == 0)
            return;
        lock (Sync)
        {
            var keep = Entries().Count - _entries.From(offset).Length;
            if (keep < _entries.Count)
                Keep(keep);
        }
    }

    /// <summary>Drops all entries but the first ones.</summary>
    internal void KeepFirst(int count)
    {
        if (Count <= count)
            return;
        lock (Sync)
        {
            if (Entries().Count > count)
                Keep(count);
        }
    }

    /// <summary>True when the file holds whole entries that follow each other. Reads all of it.</summary>
    internal bool IsPlausible()
    {
        if (fileLength == 0)
            return true;
        lock (Sync)
        {
            var whole = Entries().Count == fileLength / EntrySize && fileLength % EntrySize == 0;
            for (var i = 1; i < _entries.Count; i++)
                whole &= _entries[i].LastOffset > _entries[i - 1].LastOffset;
            return whole;
        }
    }

    /// <summary>Forgets everything, to be filled from the log again.</summary>
    internal void Clear()
    {
        lock (Sync)
        {
            _loaded = true;
            _written = Math.Max(_written, 1);
            Keep(0);
        }
    }

    /// <summary>Writes what is only in memory.</summary>
    internal void WriteOut()
    {
        lock (Sync)
            Write(flush: false);
    }

    /// <summary>Makes all entries survive a power cut.</summary>
    internal void Flush()
    {
        lock (Sync)
        {
            if (_flushed)
                return;
            Write(flush: true);
            _flushed = true;
        }
    }

    /// <summary>The file is about to go; nothing is written any more.</summary>
    internal void MarkDeleted()
    {
        lock (Sync)
            _deleted = true;
    }

    // Entries are rare, so that no descriptor is kept for them.
    private void Write(bool flush)
    {
        if (_deleted || _written == _entries.Count && !flush || !_loaded)
            return;
        var isNew = _written == 0;
        using var file = Open(FileOpening.ExistingOrNew);
        var bytes = new byte[(_entries.Count - _written) * EntrySize];
        for (var i = _written; i < _entries.Count; i++)
            Encode(_entries[i], bytes.AsSpan((i - _written) * EntrySize));
        file.Write(bytes, (long)_written * EntrySize);
        _written = _entries.Count;
        if (!flush)
            return;
        FlushInPlace(file);
        if (isNew)
            SyncDirectory();
    }

    private void Keep(int count)
    {
        _entries.KeepFirst(count);
        _count = count;
        _changes++;
        if (_written <= count)
            return;
        _written = count;
        _flushed = false;
        using var file = Open(FileOpening.ExistingOrNew);
        file.SetLength((long)count * EntrySize);
    }

    private AbortedTransactionList Entries()
    {
        if (_loaded)
            return _entries;
        using var file = Open(FileOpening.Existing);
        var bytes = new byte[_written * EntrySize];
        var read = file.Read(bytes, 0) / EntrySize;
        for (var i = 0; i < read && Decode(bytes.AsSpan(i * EntrySize)) is { } aborted; i++)
            _entries.Add(aborted);
        _count = _entries.Count;
        _loaded = true;
        return _entries;
    }

    private static void Encode(in AbortedTransaction aborted, Span<byte> to)
    {
        BinaryPrimitives.WriteInt16BigEndian(to, Version);
        BinaryPrimitives.WriteInt64BigEndian(to[2..], aborted.ProducerId);
        BinaryPrimitives.WriteInt64BigEndian(to[10..], aborted.FirstOffset);
        BinaryPrimitives.WriteInt64BigEndian(to[18..], aborted.LastOffset);
        BinaryPrimitives.WriteInt64BigEndian(to[26..], aborted.LastStableOffset);
    }

    // Null for what is no entry; the index is then filled from the log again.
    internal static AbortedTransaction? Decode(ReadOnlySpan<byte> from)
    {
        if (BinaryPrimitives.ReadInt16BigEndian(from) != Version)
            return null;
        return new AbortedTransaction(
            BinaryPrimitives.ReadInt64BigEndian(from[2..]), BinaryPrimitives.ReadInt64BigEndian(from[10..]),
            BinaryPrimitives.ReadInt64BigEndian(from[18..]), BinaryPrimitives.ReadInt64BigEndian(from[26..]));
    }
}
