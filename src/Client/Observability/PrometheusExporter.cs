using System.Collections.Concurrent;
using System.Diagnostics.Metrics;
using System.IO.Compression;
using System.Text;
using Platform.Client.Diagnostics;

namespace Platform.Client.Observability;

/// <summary>
/// Shows every instrument of meters whose name begins with <c>Platform.</c> to Prometheus. Instruments
/// carry the exposed name; observable ones are read when the page is asked for, others are summed up as they happen.
/// </summary>
public sealed class PrometheusExporter : IDisposable
{
    /// <summary>Media type of the text.</summary>
    public const string ContentType = "text/plain; version=0.0.4; charset=utf-8";

    /// <summary>Most series of one instrument; further label sets are dropped, so that labels cannot fill the
    /// memory.</summary>
    public const int MaxSeriesPerInstrument = 100_000;

    /// <summary>Most series of one observable instrument on a page whose reader names none: who asks for an instrument by its name gets up to
    /// <see cref="MaxSeriesPerInstrument"/>. With 50,000 partitions the page would take seconds otherwise, each time.</summary>
    public const int MaxSeriesUnasked = 20_000;

    /// <summary>Unit of observable instruments that are a summary: one of the summary's name, whose tags say
    /// <c>quantile</c>, and one of its name with <c>_count</c>.</summary>
    public const string SummaryUnit = "{summary}";

    /// <summary>Unit of observable instruments that are a histogram: one of its name with <c>_bucket</c>, whose tags end with
    /// <c>le</c> in rising order, one with <c>_sum</c> and one with <c>_count</c>.</summary>
    public const string HistogramUnit = "{histogram}";

    /// <summary>Unit of observable instruments whose measurements have labels of their own.</summary>
    public const string OwnLabelsUnit = "{labels}";

    private const string MeterPrefix = "Platform.";
    private const string Gzip = "gzip";
    private readonly ConcurrentDictionary<string, MetricReader> _metrics = new(StringComparer.Ordinal);
    private readonly MeterListener _meters = new();

    /// <summary>Begins to listen to all present and future meters, except those whose scope is another object.</summary>
    public PrometheusExporter()
    {
        _meters.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Scope is { } owner && owner != this)
                return;
            // The client's own metrics are for applications, and have OpenTelemetry's names.
            if (instrument.Meter.Name.StartsWith(MeterPrefix, StringComparison.Ordinal) && instrument.Meter.Name != KafkaTelemetry.Name)
                _metrics.GetOrAdd(instrument.Name, static (_, first) => new MetricReader(first), instrument).Add(instrument);
        };
        _meters.Start();
    }

    /// <summary>Names of the labels of an instrument, to be given as its tags: <see cref="Describe"/> tells them.</summary>
    public static IEnumerable<KeyValuePair<string, object?>> Labels(params IEnumerable<string> names) =>
        names.Select(static name => new KeyValuePair<string, object?>(name, null));

    /// <summary>To be asked by instruments that measure each of many things, before they begin.</summary>
    /// <param name="things">How many there are.</param>
    /// <returns>False when the page that is being made would not show them.</returns>
    public static bool Takes(int things) => MetricReader.Takes(things);

    /// <summary>The page, with families in the order of their names.</summary>
    /// <param name="names">Names of the series to show, for those who look often; none for all.</param>
    public string Render(IReadOnlyCollection<string>? names = null)
    {
        using var page = new MemoryStream();
        // Writing to memory never waits.
        WriteAsync(page, names).GetAwaiter().GetResult();
        return Encoding.UTF8.GetString(page.GetBuffer(), 0, (int)page.Length);
    }

    /// <summary>Writes the page of <see cref="Render"/> without ever holding the whole of it.</summary>
    /// <param name="page">Where to.</param>
    /// <param name="names">Names of the series to show; none for all.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task WriteAsync(Stream page, IReadOnlyCollection<string>? names = null, CancellationToken cancellation = default)
    {
        var isForAll = names is null or { Count: 0 };
        foreach (var metric in Sorted())
            if (isForAll || names!.Contains(metric.Name))
                await metric.WriteAsync(page, isForAll ? MaxSeriesUnasked : MaxSeriesPerInstrument, cancellation);
    }

    /// <summary>Answers a reader by HTTP: a large page is a tenth as long when it is compressed.</summary>
    /// <param name="page">Body of the answer.</param>
    /// <param name="names">What its parameters <c>name[]</c> ask for; none for all.</param>
    /// <param name="acceptEncoding">Its header of that name.</param>
    /// <param name="setContentEncoding">Sets that header of the answer, before anything is written.</param>
    /// <param name="cancellation">Gives up.</param>
    public async Task AnswerAsync(
        Stream page, IReadOnlyCollection<string> names, string? acceptEncoding, Action<string> setContentEncoding, CancellationToken cancellation)
    {
        if (!TakesGzip(acceptEncoding))
        {
            await WriteAsync(page, names, cancellation);
            return;
        }
        setContentEncoding(Gzip);
        await using var compressed = new GZipStream(page, CompressionLevel.Fastest, leaveOpen: true);
        await WriteAsync(compressed, names, cancellation);
    }

    /// <summary>What the page may show, in the order of the names, whether there are values yet or not.</summary>
    public IReadOnlyList<MetricDescription> Describe() =>
        [.. Sorted().Select(static metric => metric.Description).Where(static metric => !metric.IsContinued)];

    /// <inheritdoc/>
    public void Dispose()
    {
        _meters.Dispose();
        foreach (var metric in _metrics.Values)
            metric.Dispose();
    }

    private static bool TakesGzip(string? acceptEncoding) => acceptEncoding?.Split(',', StringSplitOptions.TrimEntries)
        .Any(static coding => coding.StartsWith(Gzip, StringComparison.OrdinalIgnoreCase) && !coding.EndsWith("q=0", StringComparison.Ordinal)) == true;

    private IEnumerable<MetricReader> Sorted() => _metrics.Values.OrderBy(static metric => metric.Name, StringComparer.Ordinal);
}
