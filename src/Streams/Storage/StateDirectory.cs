using System.Security.Cryptography;
using System.Text;
using Platform.Streams.State;
using RocksDbSharp;

namespace Platform.Streams.Storage;

/// <summary>
/// The local state of one process: its id, and one RocksDB database for all stores of all its applications. Sharing the database bounds the
/// memory regardless of the number of stores. It is thread-safe, and loads RocksDB only when a store is used.
/// </summary>
internal sealed class StateDirectory : IDisposable
{
    private const int MaxInstances = 1_000;
    private const int NameHashBytes = 8;
    private const ulong BlockCacheBytes = 32 << 20;
    private const ulong WriteBufferBytes = 16 << 20;
    private const int MaxOpenFiles = 256;

    /// <summary>The keys of all transient stores start with this. No application id has a space.</summary>
    private static readonly byte[] TransientPrefix = PrefixOf("transient stores");

    private readonly string _path;
    private readonly FileStream _lock;
    private readonly ReaderWriterLockSlim _use = new();
    private readonly Lazy<RocksDb> _database;
    private bool _isDisposed;

    private StateDirectory(string path, FileStream lockFile)
    {
        _path = path;
        _lock = lockFile;
        _database = new(OpenDatabase);
        ProcessId = ReadOrCreateId(lockFile);
    }

    /// <summary>Survives a restart, so the process gets its tasks back at once and fences its own open transactions.</summary>
    public string ProcessId { get; }

    private string DatabasePath => Path.Combine(_path, "rocksdb");

    /// <summary>Locks the first numbered subdirectory that no other process uses, so several instances can run on one machine.</summary>
    public static StateDirectory Open(string root)
    {
        for (var number = 0; number < MaxInstances; number++)
        {
            var path = Path.Combine(root, $"{number}");
            var file = Path.Combine(path, "process-id");
            try
            {
                Directory.CreateDirectory(path);
                return new(path, new FileStream(file, FileMode.OpenOrCreate, FileAccess.ReadWrite, FileShare.None));
            }
            catch (IOException) when (File.Exists(file))
            {
                // Another instance holds the lock.
            }
            catch (Exception error) when (error is IOException or UnauthorizedAccessException)
            {
                throw new StreamsException($"The state directory {root} cannot be used: {error.Message} Set a directory that is writable.", error);
            }
        }
        throw new StreamsException($"No subdirectory of the state directory {root} can be locked. Check that its disk is writable and not full.");
    }

    public RocksStore OpenStore(string applicationId, string name) => new(this, [.. PrefixOf(applicationId), .. PrefixOf(name)]);

    /// <summary>Deletes all stores of an application that no longer runs.</summary>
    public void DeleteApplication(string applicationId)
    {
        if (Directory.Exists(DatabasePath))
            new RocksStore(this, PrefixOf(applicationId)).Clear();
    }

    /// <summary>Opens a store that is of no use after this process has ended.</summary>
    public RocksStore OpenTransientStore(string runId, string name) => new(this, [.. TransientPrefix, .. PrefixOf(runId), .. PrefixOf(name)]);

    public void DeleteTransientStores(string runId) => new RocksStore(this, [.. TransientPrefix, .. PrefixOf(runId)]).Clear();

    /// <summary>Deletes the transient stores that a crash has left, and frees their disk space. No transient store may be in use.</summary>
    public void DeleteAllTransientStores()
    {
        if (!Directory.Exists(DatabasePath))
            return;
        using (var lease = Use())
        using (var iterator = lease.Database.NewIterator())
        {
            if (!iterator.Seek(TransientPrefix).Valid() || !iterator.GetKeySpan().StartsWith(TransientPrefix))
                return;
        }
        new RocksStore(this, TransientPrefix).Clear();
        using var compacting = Use();
        compacting.Database.CompactRange(TransientPrefix, ByteKeys.EndOf(TransientPrefix));
    }

    /// <summary>Estimates the bytes of all stores of an application, in files and in write buffers.</summary>
    public long SizeOf(string applicationId)
    {
        var prefix = PrefixOf(applicationId);
        _use.EnterReadLock();
        try
        {
            return _isDisposed || !_database.IsValueCreated ? 0 : RocksSizes.Estimate(_database.Value, prefix, ByteKeys.EndOf(prefix));
        }
        finally
        {
            _use.ExitReadLock();
        }
    }

    /// <summary>Runs an operation, during which the database cannot be closed.</summary>
    public Lease Use()
    {
        _use.EnterReadLock();
        try
        {
            ObjectDisposedException.ThrowIf(_isDisposed, this);
            return new Lease(_database.Value, _use);
        }
        catch
        {
            _use.ExitReadLock();
            throw;
        }
    }

    public void Dispose()
    {
        _use.EnterWriteLock();
        try
        {
            if (!_isDisposed && _database.IsValueCreated)
                _database.Value.Dispose();
            _isDisposed = true;
            _lock.Dispose();
        }
        finally
        {
            _use.ExitWriteLock();
        }
    }

    private static byte[] PrefixOf(string name) => SHA256.HashData(Encoding.UTF8.GetBytes(name))[..NameHashBytes];

    private static string ReadOrCreateId(FileStream file)
    {
        using var reader = new StreamReader(file, leaveOpen: true);
        if (Guid.TryParse(reader.ReadToEnd(), out var known))
            return known.ToString();
        var id = Guid.NewGuid().ToString();
        file.SetLength(0);
        file.Write(Encoding.ASCII.GetBytes(id));
        file.Flush(flushToDisk: true);
        return id;
    }

    private RocksDb OpenDatabase()
    {
        var tables = new BlockBasedTableOptions()
            .SetBlockCache(Cache.CreateLru(BlockCacheBytes))
            .SetFilterPolicy(BloomFilterPolicy.Create(10, false))
            .SetCacheIndexAndFilterBlocks(true)
            .SetIndexType(BlockBasedTableIndexType.TwoLevelIndex);
        // The whole filter of a large file does not fit into a shard of the cache, so each lookup would read it again.
        Native.Instance.rocksdb_block_based_options_set_partition_filters(tables.Handle, 1);
        var options = new DbOptions()
            .SetCreateIfMissing()
            .SetMaxOpenFiles(MaxOpenFiles)
            .SetKeepLogFileNum(2)
            .SetWriteBufferSize(WriteBufferBytes)
            .SetCompression(Compression.Lz4)
            .SetBlockBasedTableFactory(tables);
        try
        {
            return RocksDb.Open(options, DatabasePath);
        }
        catch (RocksDbException error)
        {
            throw new StreamsException($"The local state in {_path} cannot be opened: {error.Message} Delete it to restore it from the changelogs.", error);
        }
    }

    internal readonly ref struct Lease(RocksDb database, ReaderWriterLockSlim use)
    {
        public RocksDb Database => database;

        public void Dispose() => use.ExitReadLock();
    }
}
