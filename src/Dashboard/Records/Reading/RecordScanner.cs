using Platform.Dashboard.Records.Decoding;
using Platform.Dashboard.Records.Masking;
using Platform.Dashboard.Records.Views;
using Platform.Operations.Records;

namespace Platform.Dashboard.Records.Reading;

/// <summary>Reads and searches topics for people: page by page, with an exact account of what was read.</summary>
internal sealed class RecordScanner(IRecordSource source, RecordDecoder decoder, IReadOnlyList<MaskingRule> masks, TimeProvider clock)
{
    private const int SmallestShare = 4;
    private const long MaxReadyBytes = 32 * 1024 * 1024;

    /// <summary>Reads one page.</summary>
    /// <param name="request">What to read.</param>
    /// <param name="shape">Makes something that lasts out of a record that was found. Runs on several threads.</param>
    /// <param name="progress">Told what was read, at most twice a second.</param>
    /// <param name="cancellation">Stops at once; what was found until then is on the page.</param>
    /// <exception cref="Platform.Client.KafkaException">There is no such topic, or nobody can be asked.</exception>
    public async Task<ScanPage<T>> ReadAsync<T>(
        ScanRequest request, Func<RecordView, T> shape, Action<ScanReport>? progress = null, CancellationToken cancellation = default)
    {
        if (request.LatestValues is { } latest)
            return await latest.ReadAsync(this, request, shape, progress, cancellation);
        return await ReadLogAsync(request, shape, progress, cancellation);
    }

    /// <summary>As <see cref="ReadAsync"/>, but ignores <see cref="ScanRequest.LatestValues"/>.</summary>
    public async Task<ScanPage<T>> ReadLogAsync<T>(
        ScanRequest request, Func<RecordView, T> shape, Action<ScanReport>? progress, CancellationToken cancellation)
    {
        var ranges = await source.RangesAsync(request.Topic, request.Partitions, cancellation);
        var begins = await BeginsAsync(request, ranges, cancellation);
        var isNewestFirst = request.Start is ScanStart.AtNewest or ScanStart.AtPosition { Position.IsNewestFirst: true };
        var task = new RecordTask<T>(request.Filter, shape, request.CommittedOnly);
        var limits = new LaneLimits(
            Math.Max(SmallestShare, 2 * request.MaxRecords / Math.Max(1, begins.Count)), MaxReadyBytes / Math.Max(1, begins.Count));
        var lanes = new List<Lane<T>>();
        try
        {
            foreach (var (partition, begin) in begins)
            {
                var view = new RecordView(request.Topic, decoder, request.Formats, masks);
                var range = Readable(ranges[partition]!.Value, request.CommittedOnly);
                var reader = new RangeReader<T>(partition, view, task);
                lanes.Add(isNewestFirst ? new BackwardLane<T>(partition, range, reader, limits, begin)
                    : new ForwardLane<T>(partition, range, reader, limits, begin));
            }
            var page = await new ScanRun<T>(request, lanes, isNewestFirst, source, decoder, clock).RunAsync(progress, cancellation);
            return page with { Report = page.Report with { Partitions = [.. page.Report.Partitions, .. LeftOut(ranges)] } };
        }
        finally
        {
            lanes.ForEach(static lane => lane.Dispose());
        }
    }

    /// <summary>Reads one record; null when it is not there any more, or not yet.</summary>
    public async Task<RecordDetail?> FindAsync(
        string topic, int partition, long offset, ContentFormats formats = default, CancellationToken cancellation = default) =>
        await FindAsync(topic, partition, offset, formats, RecordDetail.Of, cancellation) is [var found] ? found : null;

    /// <summary>Reads one record and converts it with <paramref name="shape"/>. The result is empty if no record has this offset.</summary>
    public async Task<IReadOnlyList<T>> FindAsync<T>(
        string topic, int partition, long offset, ContentFormats formats, Func<RecordView, T> shape, CancellationToken cancellation)
    {
        var request = new ScanRequest(topic, ScanStart.At(offset)) { Partitions = [partition], MaxRecords = 1, Formats = formats };
        var page = await ReadAsync(request, record => (record.Offset, Item: shape(record)), cancellation: cancellation);
        cancellation.ThrowIfCancellationRequested();
        return page.Items is [var found] && found.Offset == offset ? [found.Item] : [];
    }

    private static LogRange Readable(LogRange range, bool committedOnly) => committedOnly ? range with { End = range.StableEnd } : range;

    private static IEnumerable<PartitionCoverage> LeftOut(IReadOnlyDictionary<int, LogRange?> ranges) =>
        ranges.Where(static entry => entry.Value is null)
            .Select(static entry => new PartitionCoverage(entry.Key, 0, 0, 0, 0, "the partition is offline"));

    private async Task<IReadOnlyDictionary<int, long>> BeginsAsync(
        ScanRequest request, IReadOnlyDictionary<int, LogRange?> ranges, CancellationToken cancellation)
    {
        var led = ranges.Where(static entry => entry.Value is not null).ToDictionary(static entry => entry.Key, static entry => entry.Value!.Value);
        var times = request.Start is ScanStart.AtTime(var time)
            ? await source.OffsetsAtAsync(request.Topic, [.. led.Keys], time, cancellation) : null;
        return led.ToDictionary(static entry => entry.Key, entry => request.Start switch
        {
            ScanStart.AtNewest or ScanStart.AtEnd => entry.Value.End,
            ScanStart.AtOffset(var offset) => offset,
            ScanStart.AtTime => times!.TryGetValue(entry.Key, out var since) ? since : entry.Value.End,
            ScanStart.AtPosition(var position) => position.Offsets.TryGetValue(entry.Key, out var next) ? next
                : position.IsNewestFirst ? entry.Value.End : entry.Value.Start,
            _ => entry.Value.Start,
        });
    }
}
