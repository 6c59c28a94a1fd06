using System.Diagnostics;
using System.Runtime.CompilerServices;
using Platform.Client.Network;

namespace Platform.Client.Consuming;

/// <content>The ways to read records. A position always moves only past records that the application has received.</content>
public sealed partial class KafkaConsumer
{
    /// <summary>While records are returned one at a time, the consumer polls at least this often. A slow loop then delays a rebalance
    /// by one record, and <c>max.poll.interval.ms</c> applies to each record instead of a whole batch.</summary>
    private const int MaxPollGapMs = 100;

    private long _pollAgainAtMs;
    private int _takenSincePoll;

    /// <summary>
    /// Waits until there are records, at most for <paramref name="timeout"/>. Must be called at least every
    /// <c>max.poll.interval.ms</c> by a member of a group.
    /// </summary>
    /// <returns>Up to <c>max.poll.records</c> records, in the order of each partition; none when time was up.</returns>
    /// <exception cref="KafkaException">The consumer cannot continue until the application handles the error.</exception>
    public async ValueTask<IReadOnlyList<ConsumeResult>> PollAsync(TimeSpan timeout,
        CancellationToken cancellation = default)
    {
        using var use = Enter();
        _listenerContext = CallerContext.Leave();
        if (!await WaitForRecordAsync((long)timeout.TotalMilliseconds, cancellation))
            return [];
        var results = _fetcher.Collect();
        _fetcher.SendFetches();
        return results;
    }

    /// <summary>Returns records one at a time until it is cancelled. A commit covers the records returned so far, so leaving the loop
    /// early loses none.</summary>
    /// <exception cref="OperationCanceledException"><paramref name="cancellation"/> was cancelled.</exception>
    /// <exception cref="KafkaException">Reading cannot continue until the application handles the error.</exception>
    public IAsyncEnumerable<ConsumeResult> ConsumeAsync(CancellationToken cancellation = default)
    {
        _fetcher.ReusesBuffers = false;
        return ConsumeConvertedAsync(static (in record, _) => new ValueTask<ConsumeResult>(record), cancellation);
    }

    /// <summary>Continues after a record that could not be deserialized. Unlike a seek, it keeps the records that are already fetched.</summary>
    public void Skip(in ConsumeResult record)
    {
        using var use = Enter();
        var state = _states[record.TopicPartition];
        if (_fetcher.TryPeek(out var next) && next.TopicPartition == record.TopicPartition && next.Offset == record.Offset)
            _fetcher.Advance();
        else if (state.Position == record.Offset)
            state.Seek(record.Offset + 1, record.LeaderEpoch);
    }

    /// <summary>Starts a <c>process</c> span whose parent is the record's <c>traceparent</c> header. Returns null if tracing is off.</summary>
    public Activity? StartActivity(in ConsumeResult record) => ProcessActivity.Start(_options, record.TopicPartition, record.Offset, record.Headers);

    /// <summary>Polls, and converts each record before its position moves. A failure is thrown once all earlier records were returned.</summary>
    internal async ValueTask<IReadOnlyList<T>> PollConvertedAsync<T>(RecordConverter<T> convert, TimeSpan timeout, CancellationToken cancellation)
    {
        using var use = Enter();
        _listenerContext = CallerContext.Leave();
        if (!await WaitForRecordAsync((long)timeout.TotalMilliseconds, cancellation))
            return [];
        var results = new List<T>(_takenSincePoll);
        try
        {
            while (results.Count < _options.MaxPollRecords && _fetcher.TryPeek(out var record))
            {
                results.Add(await convert(record, cancellation));
                _fetcher.Advance();
            }
        }
        catch (Exception) when (results.Count > 0)
        {
            // The next poll starts at the record that failed, and reports it.
        }
        _takenSincePoll = results.Count;
        _fetcher.SendFetches();
        return results;
    }

    internal async IAsyncEnumerable<T> ConsumeConvertedAsync<T>(
        RecordConverter<T> convert, [EnumeratorCancellation] CancellationToken cancellation)
    {
        while (true)
            yield return await TakeAsync(convert, cancellation);
    }

    // A fetched record is usually converted at once, and that path avoids a state machine.
    private ValueTask<T> TakeAsync<T>(RecordConverter<T> convert, CancellationToken cancellation)
    {
        ValueTask<T>? started = null;
        using (Enter())
        {
            if (TryPeekWithoutPoll(out var record, cancellation))
            {
                var converting = convert(record, cancellation);
                if (converting.IsCompletedSuccessfully)
                {
                    _fetcher.Advance();
                    return converting;
                }
                started = converting;
            }
        }
        return TakeSlowlyAsync(convert, started, cancellation);
    }

    private async ValueTask<T> TakeSlowlyAsync<T>(RecordConverter<T> convert, ValueTask<T>? started, CancellationToken cancellation)
    {
        using var use = Enter();
        var result = await (started ?? convert(await PollAndPeekAsync(cancellation), cancellation));
        _fetcher.Advance();
        return result;
    }

    /// <summary>Waits for the next record without moving its position. It is returned again until it is skipped.</summary>
    /// <returns>Null if no record is ready, at the latest after the timeout.</returns>
    internal async ValueTask<ConsumeResult?> PeekAsync(long timeoutMs, CancellationToken cancellation)
    {
        using var use = Enter();
        if (TryPeekWithoutPoll(out var record, cancellation))
            return record;
        _listenerContext = CallerContext.Leave();
        if (!await WaitForRecordAsync(timeoutMs, cancellation) || !_fetcher.TryPeek(out record))
            return null;
        OnPolled();
        return record;
    }

    private bool TryPeekWithoutPoll(out ConsumeResult record, CancellationToken cancellation)
    {
        cancellation.ThrowIfCancellationRequested();
        record = default;
        return ++_takenSincePoll < _options.MaxPollRecords && _options.NowMs < _pollAgainAtMs && _fetcher.TryPeek(out record);
    }

    private async ValueTask<ConsumeResult> PollAndPeekAsync(CancellationToken cancellation)
    {
        _listenerContext = CallerContext.Leave();
        ConsumeResult record;
        do
            await WaitForRecordAsync(int.MaxValue, cancellation);
        while (!_fetcher.TryPeek(out record));
        OnPolled();
        return record;
    }

    private void OnPolled()
    {
        _fetcher.SendFetches();
        _takenSincePoll = 0;
        _pollAgainAtMs = _options.NowMs + MaxPollGapMs;
    }

    private async ValueTask<bool> WaitForRecordAsync(long timeoutMs, CancellationToken cancellation)
    {
        await using var wakeOnCancel = cancellation.UnsafeRegister(wakeup => ((Wakeup)wakeup!).Set(), _wakeup);
        var deadline = _options.NowMs + timeoutMs;
        while (true)
        {
            cancellation.ThrowIfCancellationRequested();
            if (PollPattern() && await PollOnceAsync(cancellation))
                return true;
            var now = _options.NowMs;
            if (now >= deadline)
                return false;
            var wakeAt = Math.Min(Math.Min(deadline, now + _options.RetryBackoffMaxMs), _fetcher.NextFetchAtMs);
            await _wakeup.WaitAsync(Math.Max(1, wakeAt - now));
        }
    }

    // Returns false while a pattern subscription has no topics to read and no partitions to give up.
    private bool PollPattern()
    {
        if (_pattern is null || _group is null)
            return true;
        if (_pattern.Poll())
            _group.Subscribe(_pattern.Topics!, _pattern.Listener);
        return _pattern.Topics is { } topics && (topics.Count > 0 || _group.Generation >= 0 || _states.Count > 0);
    }

    private async ValueTask<bool> PollOnceAsync(CancellationToken cancellation)
    {
        if (_group is not null)
            await _group.PollAsync(cancellation);
        RefreshMetadataIfDue(_options.NowMs);
        _positions.Poll();
        CommitIfDue();
        var served = _fetcher.Served;
        _fetcher.AcceptResponses();
        if (_fetcher.Served != served || _fetcher.TryPeek(out _))
            return true;
        // A partition whose response was empty or obsolete is fetched again at once.
        _fetcher.SendFetches();
        return false;
    }
}
