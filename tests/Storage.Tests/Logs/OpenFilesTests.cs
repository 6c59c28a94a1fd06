using Platform.Storage.FileSystem;
using Platform.Storage.Recovery;
using Platform.Storage.Segments;

namespace Platform.Storage.Tests.Logs;

/// <summary>A log of many segments on the machine's own disk, of which few files may be open.</summary>
public sealed class OpenFilesTests : IDisposable
{
    private const int Max = 10;
    private const int Records = 400;

    private readonly string _root = Directory.CreateTempSubdirectory("open-files-").FullName;
    private readonly PosixFileSystem _files = new() { OpenFiles = new OpenFiles(Max) };
    private readonly UnifiedLog _log;

    public OpenFilesTests()
    {
        _log = UnifiedLog.Open(new LogLoadContext(_files, new LogDirectory(_root), Path.Combine(_root, "topic-0"), new TopicPartition("topic", 0),
            LogConfig.Default with { SegmentBytes = 10_000, IndexIntervalBytes = 2000 }, 0, 0, WasCleanShutdown: false, NowMs: 1000),
            new DeletionQueue(_files), highWatermark: long.MaxValue);
        Append(Records);
    }

    public void Dispose()
    {
        _log.Close();
        Directory.Delete(_root, recursive: true);
    }

    [Fact, Requires(Need.Linux)]
    public async Task Whatever_is_read_and_written_at_once_no_more_stay_open_than_may()
    {
        Assert.True(Directory.GetFiles(_log.DirectoryPath, "*.log").Length > 3 * Max);

        var reading = Enumerable.Range(0, 4).Select(reader => Task.Run(() => ReadAll(from: reader))).ToList();
        Append(Records);
        foreach (var (offsets, reader) in (await Task.WhenAll(reading)).Select((offsets, reader) => (offsets, reader)))
            Assert.Equal(Enumerable.Range(reader, offsets.Count).Select(offset => (long)offset), offsets);

        _log.Flush();
        Assert.InRange(OpenNow(), 0, Max);
        Assert.Equal(2 * Records, ReadAll(from: 0).Count);
    }

    [Fact, Requires(Need.Linux)]
    public void What_nobody_uses_costs_no_file_and_opens_again()
    {
        _files.OpenFiles.CloseUnused();
        _files.OpenFiles.CloseUnused();
        Assert.Equal((0, 0), (OpenNow(), _files.OpenFiles.Count));

        Append(count: 1);

        Assert.Equal(Records + 1, ReadAll(from: 0).Count);
    }

    [Fact, Requires(Need.Linux)]
    public void What_is_being_sent_stays_open()
    {
        using var slice = Assert.IsType<FileRecordsSlice>(_log.Read(0, 5_000, FetchIsolation.LogEnd, minOneMessage: true).Records.Slice);
        var stream = slice.Stream!;

        _files.OpenFiles.CloseUnused();
        _files.OpenFiles.CloseUnused();

        Assert.Equal(1, OpenNow());
        Assert.False(stream.SafeFileHandle.IsClosed);
    }

    [Fact, Requires(Need.Linux)]
    public void A_response_with_records_of_more_files_than_may_be_open_stays_within_the_limit()
    {
        var found = _log.LocalSegments.Select(segment => _log.Read(segment.BaseOffset, 5_000, FetchIsolation.LogEnd, true)).ToList();

        Assert.True(found.Count > 3 * Max);
        Assert.InRange(OpenNow(), 0, Max);
        Assert.All(found, read => Assert.Equal(read.FetchOffset, TestBatches.Values(LogHarness.Copy(read)).First().Offset));
    }

    [Fact]
    public void Records_whose_file_was_closed_and_then_deleted_are_not_read_from_its_path()
    {
        using var slice = Assert.IsType<FileRecordsSlice>(_log.Read(0, 5_000, FetchIsolation.LogEnd, minOneMessage: true).Records.Slice);
        _files.OpenFiles.CloseAllAt(_log.DirectoryPath);

        _log.TruncateFullyAndStartAt(0);

        Assert.Throws<EndOfStreamException>(() => slice.CopyTo(new byte[slice.SizeInBytes]));
    }

    [Fact, Requires(Need.Linux)]
    public async Task All_files_of_a_directory_can_be_closed_for_a_rename_while_they_are_used()
    {
        var working = Task.WhenAll(Task.Run(() => Append(Records)), Task.Run(() => ReadAll(from: 0)));
        while (!working.IsCompleted)
        {
            _files.OpenFiles.CloseAllAt(_log.DirectoryPath);
            await Task.Yield();
        }
        await working;

        _files.OpenFiles.CloseAllAt(_log.DirectoryPath);

        Assert.Equal(0, OpenNow());
        Assert.Equal(2 * Records, ReadAll(from: 0).Count);
    }

    [Fact, Requires(Need.Linux)]
    public void A_file_that_is_closed_with_unflushed_data_stays_known_to_the_kernel_until_it_is_flushed()
    {
        bool IsPinned() => File.ReadAllText("/proc/self/maps").Contains(_log.DirectoryPath, StringComparison.Ordinal);

        // The portable path flushes such a file instead.
        Assert.Equal(PortableIo.UsesLinuxCalls, IsPinned());
        _log.Flush();
        Assert.False(IsPinned());
    }

    [Fact, Requires(Need.Linux)]
    public void While_files_are_scarce_a_response_holds_none_for_a_few_records()
    {
        ReadAll(from: 0);
        var expected = LogHarness.Copy(_log.Read(Records - 1, 5_000, FetchIsolation.LogEnd, minOneMessage: true));
        var slice = Assert.IsType<FileRecordsSlice>(_log.Read(Records - 1, 5_000, FetchIsolation.LogEnd, minOneMessage: true).Records.Slice);

        var records = slice.ForResponse();
        _files.OpenFiles.CloseUnused();
        _files.OpenFiles.CloseUnused();

        Assert.Equal(expected, records.Memory.ToArray());
        Assert.Equal(0, OpenNow());
    }

    [Fact]
    public void Opening_a_file_costs_the_same_however_many_others_are_in_use()
    {
        var open = new OpenFiles(Max);
        var busy = Enumerable.Range(0, 2_000).Select(_ => new BusyFile(_files)).ToList();

        busy.ForEach(open.Add);

        Assert.InRange(busy.Sum(static file => file.Asked), 1, busy.Count * OpenFiles.MaxLooksPerOpen);
    }

    private sealed class BusyFile(IFileSystem files) : MovableFile(files, new SegmentPath("busy", 0, ".log"))
    {
        public int Asked { get; private set; }

        protected override bool CloseUntilUse(CloseReason reason)
        {
            Asked++;
            return false;
        }
    }

    private int OpenNow() => Directory.GetFiles("/proc/self/fd")
        .Count(file => new FileInfo(file).LinkTarget?.StartsWith(_log.DirectoryPath, StringComparison.Ordinal) == true);

    private void Append(int count)
    {
        for (var i = 0; i < count; i++)
            Assert.Equal(ErrorCode.None, _log.AppendAsLeader(TestBatches.OfSize(900, seed: i), 0, AppendOrigin.Client, 1000).Error);
    }

    private List<long> ReadAll(long from)
    {
        var offsets = new List<long>();
        for (var next = from; next < _log.LogEndOffset; next = offsets[^1] + 1)
        {
            var records = LogHarness.Copy(_log.Read(next, 50_000, FetchIsolation.LogEnd, minOneMessage: true));
            offsets.AddRange(TestBatches.Values(records).Select(value => value.Offset).Where(offset => offset >= next));
        }
        return offsets;
    }
}
