using Platform.Storage.Manager;
using Platform.Storage.Tests.Logs;

namespace Platform.Storage.Tests.Directories;

public sealed class AppendCacheTests
{
    private const int RingBytes = 4_096;

    private readonly MemoryFileSystem _files = new();

    [Fact]
    public void A_reader_without_lag_does_not_read_the_disk()
    {
        var log = Open(Start("/data", rings: 1), "t");
        Append(log, TestBatches.Of("a"));
        Append(log, TestBatches.Of("b"));
        Append(log, TestBatches.Of("c"));
        _files.Fault = static (operation, path) => operation == DiskOperation.Read ? new IOException($"{path} was read") : null;

        Assert.Equal([(1, "b"), (2, "c")], TestBatches.Values(Read(log, 1, RingBytes)));
    }

    [Theory]
    [InlineData(1)]
    [InlineData(2)]
    [InlineData(3)]
    public void Logs_that_share_a_ring_return_the_same_bytes_as_logs_without_a_cache(int seed)
    {
        var random = new Random(seed);
        var cached = Start("/cached", rings: 1);
        var plain = Start("/plain", rings: 0);
        var pairs = new[] { "a", "b", "c" }.Select(topic => new[] { Open(cached, topic), Open(plain, topic) }).ToList();

        for (var step = 0; step < 2_000; step++)
        {
            var logs = pairs[random.Next(pairs.Count)];
            var offset = Math.Max(0, logs[0].LogEndOffset - random.Next(8));
            var bytes = random.Next(20) == 0 ? random.Next(100, 2 * RingBytes) : random.Next(100, 300);
            var truncates = random.Next(25) == 0;
            foreach (var log in logs)
            {
                if (truncates)
                    log.TruncateTo(offset);
                Append(log, TestBatches.OfSize(bytes, records: 1 + step % 2, seed: step));
            }

            var maxBytes = random.Next(1, RingBytes);
            Assert.Equal(Read(logs[1], offset, maxBytes), Read(logs[0], offset, maxBytes));
        }
    }

    private static UnifiedLog Open(LogManager manager, string topic) =>
        manager.GetOrCreate(new TopicIdPartition(Uuid.Zero, new TopicPartition(topic, 0)), LogConfig.Default);

    private static void Append(UnifiedLog log, byte[] batch) =>
        Assert.Equal(ErrorCode.None, log.AppendAsLeader(batch, 0, AppendOrigin.Client, nowMs: 1_000).Error);

    private static byte[] Read(UnifiedLog log, long offset, int maxBytes) =>
        LogHarness.Copy(log.Read(offset, maxBytes, FetchIsolation.LogEnd, minOneMessage: true));

    private LogManager Start(string directory, int rings)
    {
        new MetaProperties("cluster", 1, new Uuid(0, 1)).Write(_files, directory);
        var options = new LogManagerOptions
        {
            LogDirectories = [directory],
            NodeId = 1,
            AppendCacheRings = rings,
            AppendCacheRingBytes = RingBytes,
        };
        var manager = new LogManager(_files, options);
        manager.LoadLogs(nowMs: 0);
        return manager;
    }
}
