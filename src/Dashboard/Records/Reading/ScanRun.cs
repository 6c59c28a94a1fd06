using Platform.Dashboard.Records.Decoding;
using Platform.Operations.Records;

namespace Platform.Dashboard.Records.Reading;

/// <summary>
/// Fills one page from several partitions. A record takes its place when no partition can hold one that comes before it, so that only
/// those that lag behind are read on, all at once.
/// </summary>
internal sealed class ScanRun<T>(
    ScanRequest request, IReadOnlyList<Lane<T>> lanes, bool isNewestFirst, IRecordSource source, RecordDecoder decoder, TimeProvider clock)
{
    private const long MaxPageBytes = 32 * 1024 * 1024;
    private const int MaxRoundBytes = 16 * 1024 * 1024;
    private const int SmallestFetch = 64 * 1024;
    private const int LargestFetch = 4 * 1024 * 1024;

    private static readonly TimeSpan ProgressPause = TimeSpan.FromMilliseconds(500);

    private readonly List<T> _page = [];
    private readonly long _started = clock.GetTimestamp();
    private long _pageBytes;
    private long _reported = clock.GetTimestamp();

    /// <summary>Reads until the page is full, its time is up or all is read. Being cancelled is such an end, too.</summary>
    /// <param name="progress">Told what was read, at most twice a second.</param>
    /// <param name="cancellation">Stops at once; what was found until then is on the page.</param>
    public async Task<ScanPage<T>> RunAsync(Action<ScanReport>? progress, CancellationToken cancellation)
    {
        var end = await FillAsync(progress, cancellation);
        while (!IsFull && Best(lanes) is { } lane)
            Take(lane);
        var offsets = lanes.ToDictionary(static lane => lane.Partition, static lane => lane.Position);
        var isOver = isNewestFirst && lanes.All(static lane => lane.IsDone && lane.Problem is null && lane.Ready.Count == 0);
        return new ScanPage<T>(_page, Report(end), isOver ? null : new ScanPosition(isNewestFirst, offsets));
    }

    private bool IsFull => _page.Count >= request.MaxRecords || _pageBytes >= MaxPageBytes;

    private async Task<ScanEnd> FillAsync(Action<ScanReport>? progress, CancellationToken cancellation)
    {
        using var time = request.MaxTime is { } limit ? new CancellationTokenSource(limit, clock) : new CancellationTokenSource();
        using var either = CancellationTokenSource.CreateLinkedTokenSource(time.Token, cancellation);
        try
        {
            while (true)
            {
                while (!IsFull && Best(lanes) is { } lane && Behind(lane.Ready.Peek().TimestampMs).Count == 0)
                    Take(lane);
                if (IsFull)
                    return ScanEnd.Full;
                var behind = Behind(Best(lanes)?.Ready.Peek().TimestampMs);
                if (behind.Count == 0)
                    return ScanEnd.EndOfLog;
                await ReadOnAsync(behind, either.Token);
                Tell(progress);
            }
        }
        catch (OperationCanceledException) when (either.IsCancellationRequested)
        {
            return cancellation.IsCancellationRequested ? ScanEnd.Cancelled : ScanEnd.TimeUp;
        }
    }

    // The lane whose first record comes next.
    private Lane<T>? Best(IEnumerable<Lane<T>> among)
    {
        Lane<T>? best = null;
        foreach (var lane in among)
        {
            if (lane.Ready.TryPeek(out var first) && (best is null || IsBefore(first.TimestampMs, best.Ready.Peek().TimestampMs)))
                best = lane;
        }
        return best;
    }

    private bool IsBefore(long timestampMs, long other) => isNewestFirst ? timestampMs > other : timestampMs < other;

    // Lanes that may still hold a record which comes before one of this time; all that are not at their end with null.
    private List<Lane<T>> Behind(long? timestampMs) =>
        [.. lanes.Where(lane => lane.Ready.Count == 0 && !lane.IsDone && !(timestampMs is { } time && lane.IsBeyond(time)))];

    private void Take(Lane<T> lane)
    {
        var found = lane.Ready.Dequeue();
        _page.Add(found.Item);
        _pageBytes += found.Size;
    }

    private async Task ReadOnAsync(List<Lane<T>> behind, CancellationToken cancellation)
    {
        // An answer has room for some only; who had the least comes first.
        behind.Sort(static (one, other) => one.Bytes.CompareTo(other.Bytes));
        var bytes = Math.Clamp(MaxRoundBytes / behind.Count, SmallestFetch, LargestFetch);
        using var fetched = await source.FetchAsync(request.Topic, [.. behind.Select(static lane => lane.NextFetch)], bytes, cancellation);
        var byPartition = behind.ToDictionary(static lane => lane.Partition);
        // All are awaited, also when one of them is cancelled: their records lie in what was fetched.
        await Task.WhenAll(fetched.Partitions.Select(data =>
            Task.Run(() => AcceptAsync(byPartition[data.Partition], data, cancellation), CancellationToken.None)));
    }

    private async Task AcceptAsync(Lane<T> lane, PartitionData data, CancellationToken cancellation)
    {
        while (lane.Accept(data, cancellation) is { } missing)
            await decoder.LoadAsync(missing, cancellation);
    }

    private void Tell(Action<ScanReport>? progress)
    {
        if (progress is null || clock.GetElapsedTime(_reported) < ProgressPause)
            return;
        _reported = clock.GetTimestamp();
        progress(Report(null));
    }

    private ScanReport Report(ScanEnd? end) => new(lanes.Sum(static lane => lane.Records), lanes.Sum(static lane => lane.Bytes), _page.Count,
        clock.GetElapsedTime(_started), end, [.. lanes.Select(static lane => lane.Coverage)]);
}
