using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Releases the stream of one stream-table join as the table catches up, in the tasks of a worker.</summary>
internal sealed class TableTracker(AppRuntime app, Step join, InputFetcher fetcher)
{
    /// <summary>Lookups overlap, so that a record need not wait for the one of earlier records.</summary>
    private const int MaxLookups = 8;

    private const int OverlapIntervalMs = 500;

    private readonly WatermarkReader _reader =
        new(app, app.Flow.StepsUpTo(join.LookupTable!), join.LookupTable!.Inputs) { AwaitsBacklog = true };

    private readonly List<Task<Watermark>> _lookups = [];
    private readonly List<Request> _requests = [];
    private long _lastStartMs;

    /// <summary>The lookups that are in flight.</summary>
    public Task Reading => Task.WhenAll(_lookups);

    /// <summary>Applies the watermarks that tasks have reached, and reads the next one if records wait.</summary>
    /// <exception cref="KafkaException">A broker rejected a request permanently.</exception>
    public void Update(IReadOnlyList<StreamTask> running, CancellationToken closed)
    {
        _requests.RemoveAll(request => !running.Contains(request.Task) || TryApply(request));
        _lookups.RemoveAll(static lookup => lookup.IsCompleted);
        if (!CanStartLookup())
            return;
        Task<Watermark>? lookup = null;
        foreach (var task in running)
        {
            foreach (var input in task.Graph!.GatedInputs)
            {
                var gate = Array.Find(input.Gates, gate => gate.Join == join);
                // The end offset is from an earlier fetch, so the lookup covers all rows that preceded those records.
                var end = fetcher.EndOffsetOf(input);
                if (gate is null || input.IsEmpty || end <= gate.RequestedOffset)
                    continue;
                lookup ??= StartLookup(closed);
                gate.RequestedOffset = end;
                _requests.Add(new(task, gate, end, lookup));
            }
        }
    }

    private bool CanStartLookup()
    {
        if (_lookups.Count == 0)
            return _reader.IsReady;
        return _lookups.Count < MaxLookups && app.Time.SteadyMs() - _lastStartMs >= OverlapIntervalMs;
    }

    private Task<Watermark> StartLookup(CancellationToken closed)
    {
        _lastStartMs = app.Time.SteadyMs();
        _lookups.Add(_reader.ReadAsync(-1, closed));
        return _lookups[^1];
    }

    private bool TryApply(Request request)
    {
        if (!request.Lookup.IsCompleted || !request.Lookup.GetAwaiter().GetResult().IsReachedBy(request.Task, fetcher))
            return false;
        request.Gate.Offset = Math.Max(request.Gate.Offset, request.EndOffset);
        return true;
    }

    private sealed record Request(StreamTask Task, TableGate Gate, long EndOffset, Task<Watermark> Lookup);
}
