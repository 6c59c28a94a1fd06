using Platform.Api.Http;
using Platform.Api.Kafka;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.Reading;

/// <summary>
/// Reads one page of a topic, and fetches about as much as the page needs. Partitions with a backlog take turns. A turn
/// lasts at least until the end of a batch, so that a reader keeps only one large batch in the cache.
/// </summary>
internal sealed class PageReader(ClusterGateway gateway, PageFetcher fetcher, RangeCache cache, TopicOffsets offsets) : IDisposable
{
    private const int AssumedRecordBytes = 1024;

    /// <summary>A fetch ends with the last batch that fits, so one of the page's exact size needs a second fetch.</summary>
    private const double FetchMargin = 1.25;

    /// <summary>How long a slow leader holds up the records of the other leaders.</summary>
    private static readonly TimeSpan SlowLeaderWait = TimeSpan.FromSeconds(1);

    /// <summary>How long records that exist are waited for, whatever the request says.</summary>
    private static readonly TimeSpan BacklogWait = TimeSpan.FromSeconds(5);

    private readonly TimeProvider _time = gateway.Options.TimeProvider;
    private readonly long _started = gateway.Options.TimeProvider.GetTimestamp();
    private readonly Dictionary<int, FetchedRange> _ranges = [];
    private long _bytesPerOffset = AssumedRecordBytes;

    /// <summary>The partition that the last read returned, and the offset at which its turn may end.</summary>
    private (int Partition, long TurnEnd) _current;

    /// <summary>The next offset of every partition.</summary>
    public required PositionVector Position { get; init; }

    /// <summary>The offsets up to which the partitions could be read when the request arrived.</summary>
    public required IReadOnlyDictionary<int, long> Ends { get; init; }

    /// <summary>The caller's key in the cache.</summary>
    public required Guid Caller { get; init; }

    /// <summary>How long to wait for new records, from the start of the read.</summary>
    public required TimeSpan Wait { get; init; }

    /// <summary>The size limit of the page, which also limits a fetch.</summary>
    public required long MaxBytes { get; init; }

    private bool ReadsCommitted => offsets.IsolationLevel == IsolationLevel.ReadCommitted;

    /// <summary>
    /// Returns the next records of one partition, or null at the end of the page. The caller passes each record that it
    /// takes to <see cref="Advance"/>, and calls <see cref="SkipRest"/> if it has taken all.
    /// </summary>
    /// <param name="wanted">The number of records that the caller expects to need.</param>
    /// <param name="hasRecords">Whether the page has records, which do not wait for new ones.</param>
    /// <param name="cancellation">Stops waiting.</param>
    /// <exception cref="ProblemException">410 if the topic was replaced, or no longer has the next record.</exception>
    public async ValueTask<IReadOnlyList<ConsumeResult>?> ReadAsync(
        int wanted, bool hasRecords, CancellationToken cancellation)
    {
        var waitingSince = _time.GetTimestamp();
        while (_time.GetElapsedTime(_started) <= Max(Wait, BacklogWait) + SlowLeaderWait)
        {
            var backlog = Position.InTurn().Where(HasBacklog).ToList();
            var turnLeft = SlowLeaderWait - _time.GetElapsedTime(waitingSince);
            var keepsTurns = turnLeft > TimeSpan.Zero;
            foreach (var partition in keepsTurns ? backlog.Take(1) : backlog)
            {
                if (FindRange(partition) is { } range)
                    return Serve(partition, range);
            }
            var left = TimeLeft(backlog.Count > 0, hasRecords, turnLeft);
            if (left <= TimeSpan.Zero)
                return null;
            await fetcher.RefreshIfStaleAsync(cancellation);
            var partitions = backlog.Count == 0 ? Position.InTurn() : Needed(backlog, wanted, keepsTurns);
            fetcher.Start(partitions, Position, ReaderFor(wanted, left), isBacklog: backlog.Count > 0);
            foreach (var fetched in await fetcher.WaitAsync(keepsTurns && turnLeft < left ? turnLeft : left, cancellation))
            {
                // The next request reports the error, so that the records before it can be read.
                if (fetched.Error is not null && hasRecords)
                    return null;
                await AcceptAsync(fetched, cancellation);
            }
        }
        return null;
    }

    public void Advance(in ConsumeResult record) => MoveTo(record.Offset + 1);

    /// <summary>Passes over the offsets after the last record: compacted, aborted or transaction markers.</summary>
    public void SkipRest()
    {
        MoveTo(_ranges[_current.Partition].End);
        _ranges.Remove(_current.Partition);
        // No partition waits, so the position can list them in their usual order.
        if (!Position.Next.Keys.Any(HasBacklog))
            Position.Turn = 0;
    }

    /// <summary>Leaves the unread records in the cache, also those that arrive later.</summary>
    public void Dispose()
    {
        foreach (var (partition, range) in _ranges.Where(one => one.Value.Contains(Position.Next[one.Key])))
            cache.Add(KeyOf(partition), range);
        foreach (var fetch in fetcher.InFlight)
            _ = Background.WhenEnded(CacheAsync(fetch));
    }

    private static TimeSpan Max(TimeSpan first, TimeSpan second) => first > second ? first : second;

    private TimeSpan TimeLeft(bool hasBacklog, bool hasRecords, TimeSpan turnLeft)
    {
        if (hasRecords)
            return hasBacklog ? turnLeft : TimeSpan.Zero;
        return (hasBacklog ? Max(Wait, BacklogWait) : Wait) - _time.GetElapsedTime(_started);
    }

    private bool HasBacklog(int partition) => Position.Next[partition] < Ends[partition] || HasRange(partition);

    private bool HasRange(int partition) => _ranges.GetValueOrDefault(partition)?.Contains(Position.Next[partition]) == true;

    private FetchedRange? FindRange(int partition)
    {
        if (HasRange(partition))
            return _ranges[partition];
        var cached = cache.Take(KeyOf(partition), Position.Next[partition]);
        return cached is null ? null : _ranges[partition] = cached;
    }

    private IReadOnlyList<ConsumeResult> Serve(int partition, FetchedRange range)
    {
        var next = Position.Next[partition];
        _current = (partition, range.EndOfBatchAt(next));
        _bytesPerOffset = Math.Max(1, range.FetchedBytes / (range.End - range.Start));
        Position.Turn = partition;
        return StoredSecrets.Hide(range.RecordsFrom(next));
    }

    private void MoveTo(long next)
    {
        Position.Advance(_current.Partition, next);
        if (next >= _current.TurnEnd)
            Position.Turn = _current.Partition + 1;
    }

    private BatchReader ReaderFor(int wanted, TimeSpan left)
    {
        var consumer = gateway.Consumer;
        var bytes = Math.Min(Math.Min(wanted * _bytesPerOffset * FetchMargin, MaxBytes), consumer.MaxPartitionFetchBytes);
        var waitMs = Math.Min(Math.Ceiling(left.TotalMilliseconds), consumer.FetchMaxWaitMs);
        return new BatchReader((int)Math.Max(bytes, 1), (int)Math.Max(waitMs, 1)) { ReadsCommitted = ReadsCommitted };
    }

    /// <summary>The next partitions in turn that fill the page, except those whose records are already there.</summary>
    private List<int> Needed(List<int> backlog, long wanted, bool keepsTurns)
    {
        var needed = new List<int>();
        foreach (var partition in backlog.Where(one => keepsTurns || !fetcher.IsFetching(one)))
        {
            if (FindRange(partition) is null)
                needed.Add(partition);
            wanted -= Math.Max(Ends[partition] - Position.Next[partition], 1);
            if (wanted <= 0)
                break;
        }
        return needed;
    }

    private async ValueTask AcceptAsync(Fetched fetched, CancellationToken cancellation)
    {
        var partition = fetched.Partition;
        if (fetched.Range is { } range && !HasRange(partition))
            _ranges[partition] = range;
        if (fetched.Error is not { } error)
            return;
        if (error.Code != ErrorCode.OffsetOutOfRange)
            throw error;
        if (!offsets.From.SkipsMissing)
            throw ReadProblems.OutOfRange(offsets.Topic.Name);
        Position.Advance(partition, await gateway.OffsetAsync(offsets.At(partition), OffsetSpec.Earliest, cancellation));
    }

    private async Task CacheAsync(Task<List<Fetched>> fetch)
    {
        foreach (var fetched in await fetch)
        {
            if (fetched.Range is { } range)
                cache.Add(KeyOf(fetched.Partition), range);
        }
    }

    private RangeKey KeyOf(int partition) =>
        new(Caller, offsets.Topic.Id, partition, offsets.Topic.Partition(partition)?.LeaderEpoch ?? -1, ReadsCommitted);
}
