using System.Diagnostics.Metrics;

namespace Platform.Streams.Tests.Cluster;

internal static class MetadataRequests
{
    /// <summary>The most Metadata requests that one broker of this process has served.</summary>
    public static long Count()
    {
        var most = 0L;
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Name == "kafka_network_requestmetrics_requests_total")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((_, count, tags, _) =>
        {
            if (tags.ToArray().Any(static tag => tag.Value?.ToString() == "Metadata"))
                most = Math.Max(most, count);
        });
        listener.Start();
        listener.RecordObservableInstruments();
        return most;
    }
}
