using Platform.Backup.Format;
using Platform.Backup.Restoring;
using Platform.Protocol.Records;

namespace Platform.Tests.Backups;

/// <summary>Which transactions a restore keeps when they cross the end of a backup or a point in time.</summary>
public sealed class TransactionCutTests
{
    private const long UntilMs = 100;

    // A log has one batch per word: r (a record), c (a commit marker) or a (an abort marker), then the producer id and its epoch.
    // A trailing + is a timestamp after the point in time, and | is the commit offset. The result lists the restored offsets of both logs.
    [Theory]
    [InlineData("r10 r20 a11 r11 c21 c12", "r10 a11", "1 3;")]
    [InlineData("r10 c11", "r10", "0;0")]
    [InlineData("r10 c11", "r10 | c11", "0;0")]
    [InlineData("r10 | c11", "| r10", ";")]
    [InlineData("r10 c11 r11", "r10 c11 r11 | c12", "0;0")]
    [InlineData("r10 | c11", "r11 c12", "0;0")]
    [InlineData("r10 c11", "r10 c11+", "0;0")]
    [InlineData("r10 c11+", "r10 c11+", ";")]
    [InlineData("r10 c11", "r10+ c11", ";")]
    [InlineData("r10 c11", "r10 r10+", ";")]
    [InlineData("r10 c10 r10 a10 r10 | c10 r10", "r10 c10 r10 c10+", "0 4;0")]
    public void A_transaction_is_restored_whole_or_not_at_all(string first, string second, string expected)
    {
        var logs = new[] { first, second }.Select(Scan).ToList();

        var committed = new CommittedRecords([.. logs.Select(log => log.Scan)]);

        var restored = logs.Select(log => log.Batches.Where(batch => committed.Includes(log.Scan, batch.Header)).Select(batch => batch.Header.BaseOffset));
        Assert.Equal(expected, string.Join(';', restored.Select(offsets => string.Join(' ', offsets))));
    }

    [Theory]
    [InlineData("r10 | c10", true)]
    [InlineData("r10 c10 r10 |", false)]
    [InlineData("r10 | a10", false)]
    [InlineData("r10 | c11", false)]
    public void A_late_commit_without_transaction_version_2_is_reported(string log, bool isReported) =>
        Assert.Equal(isReported, Scan(log).Scan.HasUnprovenCommit);

    private static (PartitionScan Scan, List<RecordBatch> Batches) Scan(string log)
    {
        var words = log.Split(' ');
        var batches = words.Where(word => word != "|").Select(Batch).ToList();
        var commitOffset = words.Contains("|") ? Array.IndexOf(words, "|") : batches.Count;
        var scan = new PartitionScan(new PartitionEntry(0, commitOffset, batches.Count, 0, 0, []), UntilMs);
        batches.ForEach(scan.Add);
        return (scan, batches);
    }

    private static RecordBatch Batch(string word, int offset)
    {
        using var builder = new RecordBatchBuilder
        {
            BaseOffset = offset,
            ProducerId = word[1] - '0',
            ProducerEpoch = (short)(word[2] - '0'),
            IsTransactional = true,
            IsControl = word[0] != 'r',
        };
        var key = ControlRecord.KeyOf(word[0] == 'a' ? ControlRecordType.Abort : ControlRecordType.Commit);
        builder.Append(word.EndsWith('+') ? UntilMs + 1 : UntilMs, key, new byte[6]);
        return RecordBatch.Parse(builder.Build());
    }
}
