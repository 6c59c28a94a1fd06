using Microsoft.AspNetCore.SignalR;
using Platform.Dashboard.History;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Live;

/// <summary>Streams chart points to browsers.</summary>
internal sealed class ClusterHub(ChartFeed feed) : Hub
{
    /// <summary>Streams a series of <see cref="ChartSeries"/>, or a <see cref="Ranking"/>, in a time range.</summary>
    public IAsyncEnumerable<ChartUpdate> WatchRange(string series, string range, CancellationToken cancellation)
    {
        if (series.Length is 0 or > ChartSeries.MaxNameLength)
            throw new HubException($"The name of the series must have 1 to {ChartSeries.MaxNameLength} characters.");
        var parsed = TimeRange.FromKey(range) ?? throw new HubException("The time range is invalid.");
        return feed.WatchAsync(series, parsed, cancellation);
    }

    /// <summary>The method of earlier releases, which a page calls until it is reloaded after an upgrade.</summary>
    public IAsyncEnumerable<ChartUpdate> Watch(string series, CancellationToken cancellation) =>
        series == ChartSeries.ClusterDay
            ? WatchRange(ChartSeries.Cluster, "24h", cancellation)
            : WatchRange(series, "15m", cancellation);
}
