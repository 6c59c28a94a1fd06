using Platform.Broker.Network;
using Platform.Cluster.FetchSessions;
using Platform.Storage.Segments;

namespace Platform.Broker.Replication;

/// <summary>A fetch that has found too little and waits for fetch.min.bytes or its deadline. Only the partitions that have changed are
/// read again: followers fetch thousands.</summary>
internal sealed class DelayedFetch : DelayedOperation
{
    private readonly ReplicaManager _replicas;
    private readonly FetchParams _request;
    private readonly TimeProvider _time;
    // Let go at the end: a partition that does not change remembers a fetch until the next one.
    private Question? _question;
    private News? _news;

    /// <summary>Begins to wait.</summary>
    /// <param name="replicas">What is read.</param>
    /// <param name="targets">What is asked for.</param>
    /// <param name="found">What there was of each target.</param>
    /// <param name="request">What holds for the whole fetch.</param>
    /// <param name="time">The clock.</param>
    /// <param name="result">What was read in the end.</param>
    public DelayedFetch(
        ReplicaManager replicas, IReadOnlyList<FetchTarget> targets, List<FetchedPartition> found, FetchParams request, TimeProvider time,
        out Task<List<FetchedPartition>> result)
    {
        (_replicas, _request) = (replicas, request);
        _time = time;
        var bytes = request.MinBytes > 1 ? new AccumulatedBytes(replicas, found, request) : null;
        _question = new Question(targets, found, bytes, new TaskCompletionSource<List<FetchedPartition>>());
        result = _question.Answer.Task;
    }

    /// <summary>True when waiting would be of no use: enough bytes, the end of a segment that grows no more, an error, a divergence, a
    /// better replica, or a high watermark that the follower does not know.</summary>
    public static bool IsEnough(List<FetchedPartition> fetched, int minBytes)
    {
        long bytes = 0;
        foreach (var read in fetched)
        {
            if (IsNews(read))
                return true;
            bytes += read.Data.Records.SizeInBytes;
        }
        return bytes >= minBytes;
    }

    /// <summary>Lets go of the files that a read which nobody will see holds open.</summary>
    public static void Release(List<FetchedPartition> fetched)
    {
        foreach (var (_, data) in fetched)
            data.Records.Slice?.Dispose();
    }

    /// <inheritdoc/>
    protected override bool IsSatisfied(int place)
    {
        if (Volatile.Read(ref _question) is not { } question)
            return false;
        try
        {
            return question.Bytes?.IsEnoughAfterChangeOf(place) ?? TryKeepNews(question, place);
        }
        catch (Exception)
        {
            // The response reads again, so the failure reaches this fetch and not the thread that changed the partition.
            return true;
        }
    }

    /// <inheritdoc/>
    protected override void OnComplete()
    {
        var question = Interlocked.Exchange(ref _question, null)!;
        if (_replicas.FindBlocking(question.Targets, _request) is { } slow)
            slow.Io.Queue(() => Respond(question));
        else
            Respond(question);
    }

    private void Respond(Question question)
    {
        try
        {
            var answer = Answer(question);
            TurnQueue.Resume(_time, () => question.Answer.SetResult(answer));
        }
        catch (Exception error)
        {
            TurnQueue.Resume(_time, () => question.Answer.SetException(error));
        }
    }

    private bool TryKeepNews(Question question, int place)
    {
        var read = _replicas.Read(question.Targets[place], _request);
        if (read.Data.Records.SizeInBytes == 0 && !IsNews(read))
            return false;
        if (Interlocked.CompareExchange(ref _news, new News(place, read), null) is null)
            return true;
        read.Data.Records.Slice?.Dispose();
        return false;
    }

    /// <summary>True if a read ends the wait, whatever its size.</summary>
    public static bool IsNews(in FetchedPartition read) => read.Data.ErrorCode != ErrorCode.None
        || read.Data.HasDivergingEpoch || read.Data.PreferredReadReplica >= 0
        // Of more than it holds a follower cannot take the high watermark over.
        || Math.Min(read.Data.HighWatermark, read.Target.FetchOffset) > read.Target.HighWatermark
        || read.Data.Records.Slice is FileRecordsSlice { IsOfOlderSegment: true };

    // Who comes later finds the place of the news taken, and releases what it has read.
    private List<FetchedPartition> Answer(Question question)
    {
        if (Interlocked.Exchange(ref _news, News.Late) is not { } news)
            return _replicas.Read(question.Targets, _request);
        var found = question.Found;
        found[news.Place] = news.Read;
        // One produce request often changes several partitions, and each would otherwise cost another fetch.
        var left = _request.MaxBytes - news.Read.Data.Records.SizeInBytes;
        for (var place = 0; place < found.Count && left > 0; place++)
        {
            if (place == news.Place || _replicas.Find(found[place].Target)?.HasChanged(found[place], _request) != true)
                continue;
            found[place] = _replicas.Read(found[place].Target, _request, left, minOneMessage: false);
            left -= found[place].Data.Records.SizeInBytes;
        }
        return found;
    }

    private sealed record Question(
        IReadOnlyList<FetchTarget> Targets, List<FetchedPartition> Found, AccumulatedBytes? Bytes,
        TaskCompletionSource<List<FetchedPartition>> Answer);

    private sealed record News(int Place, FetchedPartition Read)
    {
        public static readonly News Late = new(-1, default);
    }
}
