using Platform.Dashboard.Records.Filters;
using Platform.Dashboard.Records.Views;

namespace Platform.Dashboard.Records.Reading;

/// <summary>
/// Finds the records that compaction would keep: the latest committed one of each key in each partition, unless it is
/// a tombstone. It reads from the log end backward, so a result is right even if the scan ends early. One instance
/// serves the consecutive pages of one request.
/// </summary>
internal sealed class LatestValueScan(int maxKeys = LatestValueScan.MaxKeys) : IRecordFilter
{
    /// <summary>Bounds the memory of a scan to about 50 MB.</summary>
    public const int MaxKeys = 1_000_000;

    /// <summary>A search drops most keys, so it reads more of them at once.</summary>
    private const int SearchPageSize = 1_000;

    // Partitions are read concurrently, so this set changes only between two reads.
    private readonly HashSet<UInt128> _seen = [];

    /// <summary>Whether the record has a key that no earlier read has returned.</summary>
    public bool Matches(RecordView record) => record.KeyHash() is { } key && !_seen.Contains(key);

    /// <summary>Reads the next page. The filter of the request applies to the latest values only.</summary>
    /// <exception cref="KafkaException">The topic cannot be read, or has too many keys.</exception>
    public async Task<ScanPage<T>> ReadAsync<T>(
        RecordScanner scanner, ScanRequest request, Func<RecordView, T> shape, Action<ScanReport>? progress,
        CancellationToken cancellation)
    {
        var items = new List<T>();
        var total = new ScanReport(0, 0, 0, TimeSpan.Zero, null, []);
        var step = request with { Filter = this, CommittedOnly = true };
        while (true)
        {
            step = step with
            {
                MaxRecords = request.Filter is null ? request.MaxRecords - items.Count : SearchPageSize,
                MaxTime = request.MaxTime - total.Elapsed,
            };
            var page = await scanner.ReadLogAsync(step, record => Candidate(record, request.Filter, shape),
                report => progress?.Invoke(Sum(total, report, items.Count)), cancellation);
            foreach (var (key, found) in page.Items)
            {
                if (_seen.Add(key))
                    items.AddRange(found);
            }
            if (_seen.Count > maxKeys)
                throw TooManyKeys(request.Topic);

            total = Sum(total, page.Report, items.Count);
            if (total.End == ScanEnd.Full && total.Elapsed >= request.MaxTime)
                total = total with { End = ScanEnd.TimeUp };
            if (page.Next is null || total.End != ScanEnd.Full || items.Count >= request.MaxRecords)
                return new ScanPage<T>(items, total, page.Next);
            step = step with { Start = ScanStart.After(page.Next) };
        }
    }

    private static (UInt128 Key, T[] Found) Candidate<T>(
        RecordView record, IRecordFilter? filter, Func<RecordView, T> shape)
    {
        var isShown = !record.IsTombstone && filter?.Matches(record) != false && record.Missing is null;
        return (record.KeyHash()!.Value, isShown ? [shape(record)] : []);
    }

    private static ScanReport Sum(ScanReport before, ScanReport step, int found)
    {
        var earlier = before.Partitions.ToDictionary(static partition => partition.Partition);
        var partitions = step.Partitions.Select(partition =>
            earlier.TryGetValue(partition.Partition, out var first) ? partition with { To = first.To } : partition);
        return new ScanReport(
            before.Records + step.Records, before.Bytes + step.Bytes, found, before.Elapsed + step.Elapsed, step.End,
            [.. partitions]);
    }

    private KafkaException TooManyKeys(string topic) => new(ErrorCode.PolicyViolation,
        $"{topic} has more than {Words.Count(maxKeys, "key")}. Select one partition, or query the topic with SQL");
}
