using Platform.Storage.Indexes;
using Platform.Storage.Tests.Logs;

namespace Platform.Storage.Tests.Recovery;

/// <summary>A time index has no checksum. Whatever a power cut or a bad disk leaves of it, the log's own timestamps decide.</summary>
public sealed class DamagedTimeIndexTests
{
    private const string FirstIndex = "/data/topic-0/00000000000000000000.timeindex";
    private const long Start = 1_700_000_000_000;
    private const long StepMs = 60_000;
    private const long RetentionMs = 3_600_000;
    private const int Batches = 30;

    public enum Damage
    {
        None,
        OneEntryOfZeros,
        AllZeros,
        Empty,
        OnlyTheFirstEntry,
        LastTimestampTooSmall,
        LastTimestampTooLarge,
        TimestampsInTheMiddleTooSmall,
    }

    public static TheoryData<Damage, bool> Cases()
    {
        var cases = new TheoryData<Damage, bool>();
        foreach (var damage in Enum.GetValues<Damage>())
        {
            cases.Add(damage, true);
            cases.Add(damage, false);
        }
        return cases;
    }

    [Theory, MemberData(nameof(Cases))]
    public void A_segment_is_kept_exactly_as_long_as_its_newest_record(Damage damage, bool endedInOrder)
    {
        var (log, inFirstSegment) = Reopened(damage, endedInOrder);
        var expiresAt = TimestampOf(inFirstSegment - 1) + RetentionMs;

        Assert.Equal(0, log.DeleteOldSegments(expiresAt));
        Assert.Equal(1, log.DeleteOldSegments(expiresAt + 1));
    }

    [Theory, MemberData(nameof(Cases))]
    public void Every_record_is_found_by_its_timestamp(Damage damage, bool endedInOrder)
    {
        var (log, _) = Reopened(damage, endedInOrder);

        Assert.All(Enumerable.Range(0, Batches), offset =>
            Assert.Equal(offset, log.OffsetForTimestamp(TimestampOf(offset), FetchIsolation.LogEnd)?.Offset));
    }

    private static long TimestampOf(long offset) => Start + offset * StepMs;

    private static (UnifiedLog Log, long InFirstSegment) Reopened(Damage damage, bool endedInOrder)
    {
        var harness = new LogHarness(LogConfig.Default with { SegmentBytes = 10_000, IndexIntervalBytes = 700, RetentionMs = RetentionMs });
        var inFirstSegment = 0;
        for (var offset = 0; offset < Batches; offset++)
        {
            harness.Append(TestBatches.OfSize(500, seed: offset, timestamp: TimestampOf(offset)), nowMs: TimestampOf(offset));
            inFirstSegment += harness.Log.SegmentCount == 1 ? 1 : 0;
        }
        harness.RecoveryPoint = harness.Log.LogEndOffset;
        harness.Log.Close();
        harness.Files.WriteAllBytes(FirstIndex, Damaged(harness.Files.ReadAllBytes(FirstIndex), damage));
        return (harness.Open(endedInOrder), inFirstSegment);
    }

    private static byte[] Damaged(byte[] index, Damage damage)
    {
        const int Size = TimeIndex.EntrySize, MinutesByte = 5, YearsByte = 2;
        switch (damage)
        {
            case Damage.OneEntryOfZeros:
                return new byte[Size];
            case Damage.AllZeros:
                return new byte[index.Length];
            case Damage.Empty:
                return [];
            case Damage.OnlyTheFirstEntry:
                return index[..Size];
            case Damage.LastTimestampTooSmall:
                index[index.Length - Size + MinutesByte]--;
                break;
            case Damage.LastTimestampTooLarge:
                index[index.Length - Size + YearsByte]++;
                break;
            case Damage.TimestampsInTheMiddleTooSmall:
                for (var entry = Size; entry < index.Length - Size; entry += Size)
                    index[entry + YearsByte] = 0;
                break;
        }
        return index;
    }
}
