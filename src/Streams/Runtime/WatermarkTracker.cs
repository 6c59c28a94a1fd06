using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Keeps the watermarks of one step up to date in the tasks of a worker.</summary>
internal sealed class WatermarkTracker(AppRuntime app, Step step, InputFetcher fetcher)
{
    private readonly WatermarkReader _reader = new(app, app.Flow.UpstreamOf(step), step.Inputs);

    /// <summary>The watermarks whose end offsets a task has not reached yet, oldest first.</summary>
    private readonly List<Watermark> _pending = [];

    private Task<Watermark>? _reading;

    /// <summary>The lookup that is in flight, if any.</summary>
    public Task Reading => _reading ?? Task.CompletedTask;

    /// <summary>Applies the watermarks that tasks have reached, and reads the next one if a task needs it.</summary>
    /// <exception cref="KafkaException">A broker rejected a request permanently.</exception>
    public void Update(IReadOnlyList<StreamTask> running, CancellationToken closed)
    {
        if (_reading is { IsCompleted: true })
        {
            var watermark = _reading.GetAwaiter().GetResult();
            if (_pending.Count == 0 || watermark.Time > _pending[^1].Time)
                _pending.Add(watermark);
            _reading = null;
        }
        var reachedByAll = _pending.Count;
        var latestHeld = -1L;
        foreach (var task in running)
        {
            if (!task.Graph!.Clocks.TryGetValue(step, out var clock))
                continue;
            var reached = 0;
            while (reached < _pending.Count && _pending[reached].IsReachedBy(task, fetcher))
                clock.Watermark = Math.Max(clock.Watermark, _pending[reached++].Time);
            reachedByAll = Math.Min(reachedByAll, reached);
            if (clock.IsHeld && clock.LatestTimestamp > clock.Watermark)
                latestHeld = Math.Max(latestHeld, clock.LatestTimestamp);
        }
        _pending.RemoveRange(0, reachedByAll);
        var isCovered = _pending.Count > 0 && _pending[^1].Time >= latestHeld;
        if (latestHeld >= 0 && !isCovered && _reader.IsReady)
            _reading ??= _reader.ReadAsync(latestHeld, closed);
    }
}
