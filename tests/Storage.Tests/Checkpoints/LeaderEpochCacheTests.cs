using System.Text;
using Platform.Storage.Checkpoints;

namespace Platform.Storage.Tests.Checkpoints;

public sealed class LeaderEpochCacheTests
{
    private const long LogEnd = 300;
    private readonly MemoryFileSystem _files = new();

    public LeaderEpochCacheTests() => _files.CreateDirectory("/t-0");

    [Fact]
    public void The_file_holds_an_epoch_and_its_first_offset_per_line()
    {
        var cache = Cache((2, 0), (5, 100));

        cache.Write(LogEnd, flush: true);

        Assert.Equal(
            "0\n2\n2 0\n5 100\n", Encoding.UTF8.GetString(_files.ReadAllBytes("/t-0/leader-epoch-checkpoint")));
        var reloaded = new LeaderEpochCache(_files, "/t-0");
        reloaded.Load();
        Assert.Equal(cache.Entries, reloaded.Entries);
    }

    [Fact]
    public void An_epoch_is_written_once_it_has_records()
    {
        var cache = Cache((2, 0));
        cache.Write(LogEnd, flush: true);
        var writes = _files.Operations[DiskOperation.Write];

        cache.Assign(5, LogEnd);
        cache.Write(LogEnd, flush: true);
        var without = _files.Operations[DiskOperation.Write];
        cache.Write(LogEnd + 1, flush: true);

        Assert.Equal((writes, writes + 1), (without, _files.Operations[DiskOperation.Write]));
        Assert.EndsWith("5 300\n", Encoding.UTF8.GetString(_files.ReadAllBytes("/t-0/leader-epoch-checkpoint")), StringComparison.Ordinal);
    }

    [Fact]
    public void What_a_full_disk_had_no_room_for_is_written_the_next_time()
    {
        var cache = Cache((2, 0));
        cache.Write(LogEnd, flush: true);
        cache.Assign(5, 100);
        _files.Fault = static (operation, path) => operation == DiskOperation.Write ? new DiskFullException(path) : null;
        Assert.Throws<DiskFullException>(() => cache.Write(LogEnd, flush: true));
        _files.Fault = null;

        cache.Write(LogEnd, flush: true);

        Assert.Equal(
            "0\n2\n2 0\n5 100\n", Encoding.UTF8.GetString(_files.ReadAllBytes("/t-0/leader-epoch-checkpoint")));
    }

    [Theory]
    [InlineData(5, 5, 300)]     // the newest ends at the end of the log
    [InlineData(3, 2, 100)]     // between two: the older one, up to the newer
    [InlineData(1, 1, 10)]      // older than all: it ended where the first begins
    [InlineData(6, -1, -1)]     // newer than all
    [InlineData(-1, -1, -1)]
    public void An_epoch_ends_where_the_next_begins(int asked, int epoch, long endOffset)
    {
        var cache = Cache((2, 10), (5, 100));

        Assert.Equal((epoch, endOffset), cache.EndOffsetFor(asked, logEndOffset: 300));
    }

    [Fact]
    public void A_new_epoch_replaces_those_that_contradict_it()
    {
        var cache = Cache((1, 0), (2, 100), (3, 200));

        cache.Assign(4, 150);

        Assert.Equal([new(1, 0), new(2, 100), new(4, 150)], cache.Entries);
    }

    [Fact]
    public void An_epoch_keeps_its_first_offset_when_more_is_written_in_it()
    {
        var cache = Cache((1, 0), (2, 100));

        cache.Assign(2, 150);

        Assert.Equal(new EpochEntry(2, 100), cache.Entries[^1]);
    }

    [Fact]
    public void Cutting_the_log_at_its_ends_cuts_the_epochs()
    {
        var cache = Cache((1, 0), (2, 100), (3, 200));

        cache.TruncateFromEnd(200);
        cache.TruncateFromStart(150);

        Assert.Equal([new EpochEntry(2, 150)], cache.Entries);
        Assert.Equal(2, cache.EpochForOffset(160));
        Assert.Null(cache.EpochForOffset(149));
    }

    [Theory]
    [InlineData(100, 1)]
    [InlineData(LogEnd, 2)]
    public void An_epoch_that_ends_at_the_log_start_offset_outlasts_a_new_leader_and_a_restart(long logStart, int epoch)
    {
        var cache = Cache((1, 0), (2, 100));
        cache.TruncateFromStart(logStart);
        cache.Assign(3, LogEnd);
        cache.Write(LogEnd, flush: true);

        var reloaded = new LeaderEpochCache(_files, "/t-0");
        reloaded.Load();
        reloaded.TruncateFromStart(logStart);

        Assert.Equal(epoch, cache.EpochBefore(logStart));
        Assert.Equal(epoch, reloaded.EpochBefore(logStart));
        Assert.Equal(logStart, reloaded.Entries[0].StartOffset);
    }

    [Fact]
    public void A_truncation_below_the_log_start_offset_erases_the_epoch_of_the_last_deleted_record()
    {
        var cache = Cache((1, 0));
        cache.TruncateFromStart(100);

        cache.TruncateFromEnd(100);
        Assert.Equal(1, cache.EpochBefore(100));

        cache.TruncateFromEnd(99);
        Assert.Equal(-1, cache.EpochBefore(100));
    }

    private LeaderEpochCache Cache(params (int Epoch, long StartOffset)[] entries)
    {
        var cache = new LeaderEpochCache(_files, "/t-0");
        foreach (var (epoch, startOffset) in entries)
            cache.Assign(epoch, startOffset);
        return cache;
    }
}
