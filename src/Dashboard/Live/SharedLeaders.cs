using Platform.Dashboard.History;
using Platform.Operations.Health;

namespace Platform.Dashboard.Live;

/// <summary>Finds the leaders of a ranking once for all its viewers, because that visits every topic or group.</summary>
internal sealed class SharedLeaders(ClusterMonitor monitor, HistoryReader reader)
{
    public const long MaxAgeMs = 5_000;

    private readonly Lock _lock = new();
    private readonly Dictionary<(Ranking Ranking, string Range), (long AtMs, Lazy<Task<string[]>> Names)> _found = [];

    public Task<string[]> GetAsync(Ranking ranking, TimeRange range, CancellationToken cancellation)
    {
        var nowMs = monitor.NowMs;
        var (fromMs, toMs) = range.At(nowMs);
        Lazy<Task<string[]>> names;
        lock (_lock)
        {
            foreach (var (key, entry) in _found)
            {
                if (Math.Abs(nowMs - entry.AtMs) >= MaxAgeMs)
                    _found.Remove(key);
            }
            // The read has a timeout of its own, and must not end when the viewer who started it leaves.
            _found.TryAdd((ranking, range.Key), (nowMs, new(() => reader.LeadersAsync(ranking, fromMs, toMs, default))));
            names = _found[(ranking, range.Key)].Names;
        }
        return names.Value.WaitAsync(cancellation);
    }
}
