using Platform.Streams.Topologies;

namespace Platform.Streams.Runtime;

/// <summary>Releases the stream of one stream-table join as the table catches up, in the tasks of a worker.</summary>
internal sealed class TableTracker(AppRuntime app, Step join, InputFetcher fetcher)
{
    private readonly WatermarkReader _reader =
        new(app, app.Flow.StepsUpTo(join.LookupTable!), join.LookupTable!.Inputs);

    /// <summary>At most one for each input partition.</summary>
    private readonly Dictionary<InputPartition, Request> _requests = [];

    /// <summary>The latest lookup. It may be in flight.</summary>
    public Task Reading { get; private set; } = Task.CompletedTask;

    /// <summary>Applies the watermarks that tasks have reached, and reads the next one if records wait.</summary>
    /// <exception cref="KafkaException">A broker rejected a request permanently.</exception>
    public void Update(IReadOnlyList<StreamTask> running, CancellationToken closed)
    {
        foreach (var (input, request) in _requests)
        {
            if (!running.Contains(request.Task) || TryApply(request))
                _requests.Remove(input);
        }
        if (!Reading.IsCompleted || !_reader.IsReady)
            return;
        Task<Watermark>? reading = null;
        foreach (var task in running)
        {
            foreach (var input in task.Inputs)
            {
                var gate = Array.Find(input.Gates, gate => gate.Join == join);
                if (gate is null || input.IsEmpty || _requests.ContainsKey(input))
                    continue;
                // The end offset is from an earlier fetch, so the lookup covers all rows that preceded those records.
                var end = fetcher.EndOffsetOf(input);
                if (end > gate.Offset)
                    _requests[input] = new(task, gate, end, reading ??= _reader.ReadAsync(-1, closed));
            }
        }
        Reading = reading ?? Reading;
    }

    private bool TryApply(Request request)
    {
        if (!request.Reading.IsCompleted)
            return false;
        var watermark = request.Reading.GetAwaiter().GetResult();
        if (!watermark.IsReachedBy(request.Task, fetcher))
            return false;
        if (watermark.HasBacklog)
            request.Gate.Time = Math.Max(request.Gate.Time, watermark.Time);
        else
            request.Gate.Offset = request.EndOffset;
        return true;
    }

    private sealed record Request(StreamTask Task, TableGate Gate, long EndOffset, Task<Watermark> Reading);
}
