using Platform.Client.Consuming;
using Platform.Operations.Admin;
using Platform.Operations.Monitoring;
using Platform.Operations.Records;
using Platform.Protocol.Records;

namespace Platform.Dashboard.Features.Groups;

/// <summary>Counts the records that a small reset skips. Transactions and compaction leave offsets unused.</summary>
internal sealed class SkippedRecords(IRecordSource source, LimitedQuestions questions)
{
    private const int MaxPartitions = 10;
    private const int MaxFetchBytes = 1024 * 1024;
    private const int MaxDecompressedBytes = 64 * 1024 * 1024;

    /// <summary>A row stays as it is if one fetch does not return all of its records.</summary>
    public async Task<IReadOnlyList<ResetRow>> CountAsync(IReadOnlyList<ResetRow> plan, CancellationToken cancellation)
    {
        if (plan.Count(static row => row.Again < 0) > MaxPartitions)
            return plan;
        return await Task.WhenAll(plan.Select(async row => row.Again < 0
            ? await questions.TryAsync(limited => CountAsync(row, limited), cancellation) ?? row
            : row));
    }

    private async Task<ResetRow> CountAsync(ResetRow row, CancellationToken cancellation)
    {
        var from = new FetchFrom(row.Partition.Partition, row.Next + row.Again, IsStable: true);
        using var response = await source.FetchAsync(row.Partition.Topic, [from], MaxFetchBytes, cancellation);
        if (response.Partitions is not [{ Error: ErrorCode.None } data])
            return row;
        try
        {
            return row with { CountedSkips = Count(data, from.Offset, row.Next) };
        }
        catch (CorruptRecordException)
        {
            // A corrupt record is a reason to skip, so it must not prevent the preview.
            return row;
        }
    }

    private static long? Count(PartitionData data, long start, long end)
    {
        var aborted = new AbortedTransactions(data.Aborted);
        var count = 0L;
        foreach (var batch in RecordBatches.In(data.Records))
        {
            if (!aborted.Hides(batch))
            {
                foreach (var record in batch.Records(MaxDecompressedBytes))
                    count += record.Offset >= start && record.Offset < end ? 1 : 0;
            }
            if (batch.Header.NextOffset >= end)
                return count;
        }
        return null;
    }
}
