using Platform.Streams.Records;
using Platform.Streams.State;
using Platform.Streams.Topologies;

namespace Platform.Streams;

/// <summary>The clock of a timer.</summary>
public enum TimerClock
{
    /// <summary>The largest timestamp that the processor has seen. It advances only with records, and survives a restart.</summary>
    StreamTime,

    /// <summary>The system's time.</summary>
    WallClock,
}

/// <summary>Connects a custom processor to its task. Use it only while the processor is created, processes a record, or handles a timer.</summary>
public sealed class ProcessorContext<TKey, TValue>
{
    private const byte StreamTimeSection = 0;

    private readonly TaskGraph _task;
    private readonly Step _step;
    private readonly Outlet<TKey, TValue> _output;
    private readonly StoredNumber _streamTime;
    private readonly List<(long Interval, Action<long> Callback)> _streamTimers = [];

    /// <summary>The timestamp of the record or timer that is being handled.</summary>
    private long _timestamp;

    internal ProcessorContext(TaskGraph task, Step<TKey, TValue> step)
    {
        _task = task;
        _step = step;
        _output = task.OutletOf(step);
        _streamTime = new StoredNumber(task.ContextOf(step).State, StreamTimeSection);
    }

    /// <summary>The largest timestamp that the processor has seen, or -1.</summary>
    public long StreamTime => _streamTime.Value;

    /// <summary>Sends a result with the timestamp of the current record or timer.</summary>
    public void Forward(TKey key, TValue value) => _output.Forward(new(key, value, _timestamp));

    /// <summary>Sends a result with its own timestamp and headers.</summary>
    public void Forward(StreamRecord<TKey, TValue> record)
    {
        ArgumentOutOfRangeException.ThrowIfNegative(record.Timestamp);
        _output.Forward(record);
    }

    /// <summary>Opens this task's partition of a store.</summary>
    public ProcessorStore<TStoreKey, TStoreValue> GetStore<TStoreKey, TStoreValue>(StateStore<TStoreKey, TStoreValue> store)
    {
        if (store.ProcessorStep is not { } owner || !_step.Parents.Contains(owner))
            throw new ArgumentException($"The processor is not connected to the store {store.Name}. Pass the store to Process.", nameof(store));
        return new(_task.PartOf<KeyValueStore<TStoreKey, TStoreValue>>(owner, static () => throw new InvalidOperationException()), () => _timestamp);
    }

    /// <summary>Calls <paramref name="callback"/> with the current time whenever the clock passes a multiple of <paramref name="interval"/>.
    /// If the clock passes several at once, the timer fires once.</summary>
    public void Schedule(TimeSpan interval, TimerClock clock, Action<long> callback)
    {
        var milliseconds = WindowDefinition.Milliseconds(interval, 1, nameof(interval));
        if (clock == TimerClock.StreamTime)
        {
            _streamTimers.Add((milliseconds, callback));
            return;
        }
        long? previous = null;
        _task.OnWallClock(now =>
        {
            FireIfPassed(previous ?? now, now, milliseconds, callback);
            previous = Math.Max(previous ?? now, now);
        });
    }

    /// <summary>Returns the stream time before the record.</summary>
    internal long Begin(long timestamp)
    {
        var previous = _streamTime.Value;
        _timestamp = timestamp;
        _streamTime.Advance(timestamp);
        return previous < 0 ? timestamp : previous;
    }

    internal void FireStreamTimers(long previous)
    {
        for (var index = 0; index < _streamTimers.Count; index++)
            FireIfPassed(previous, StreamTime, _streamTimers[index].Interval, _streamTimers[index].Callback);
    }

    private void FireIfPassed(long previous, long now, long interval, Action<long> callback)
    {
        if (now / interval <= previous / interval)
            return;
        _timestamp = now;
        callback(now);
    }
}
