using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Features.Sql;

/// <summary>Averages the throughput of topics while pages show it. An aggregation writes only at its commits, so most single samples are 0.</summary>
internal sealed class SinkRates
{
    private const long WindowMs = 10_000;

    /// <summary>The rates by topic for each recent snapshot, the oldest first.</summary>
    private readonly List<(long TimeMs, Dictionary<string, double> Rates)> _samples = [];

    public double? Of(string topic, ClusterSnapshot? cluster)
    {
        if (cluster?.Topic(topic) is not { } state)
            return null;
        lock (_samples)
        {
            _samples.RemoveAll(sample => sample.TimeMs <= cluster.TakenAtMs - WindowMs);
            if (_samples.Count == 0 || _samples[^1].TimeMs < cluster.TakenAtMs)
                _samples.Add((cluster.TakenAtMs, []));
            _samples[^1].Rates[topic] = state.MessagesPerSecond;
            return _samples.Where(sample => sample.Rates.ContainsKey(topic)).Average(sample => sample.Rates[topic]);
        }
    }
}
