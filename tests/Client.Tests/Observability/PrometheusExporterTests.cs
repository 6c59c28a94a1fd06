using System.Diagnostics.Metrics;
using System.IO.Compression;
using Platform.Client.Observability;

namespace Platform.Client.Tests.Observability;

/// <summary>Instruments of .NET as Prometheus reads them.</summary>
public sealed class PrometheusExporterTests : IDisposable
{
    // Each test has names of its own: other tests of this process have meters, too.
    private readonly string _name = $"test_{Guid.NewGuid():N}";
    private readonly Meter _meter = new("Platform.ExporterTests");
    private readonly PrometheusExporter _exporter = new();

    public void Dispose()
    {
        _exporter.Dispose();
        _meter.Dispose();
    }

    private string Page => _exporter.Render([_name]);

    [Fact]
    public void A_counter_is_summed_up_by_its_labels()
    {
        var counter = _meter.CreateCounter<long>(_name, description: "Things.");
        counter.Add(1, new KeyValuePair<string, object?>("kind", "a \"b\"\\"));
        counter.Add(2, new KeyValuePair<string, object?>("kind", "a \"b\"\\"));

        Assert.Equal($"# HELP {_name} Things.\n# TYPE {_name} counter\n{_name}{{kind=\"a \\\"b\\\"\\\\\"}} 3\n", Page);
    }

    [Fact]
    public void A_meter_with_an_exporter_as_its_scope_is_shown_only_there()
    {
        using var other = new PrometheusExporter();
        using var meter = new Meter(new MeterOptions("Platform.ExporterTests") { Scope = other });

        meter.CreateObservableGauge(_name, () => 1);

        Assert.Contains($"{_name} 1", other.Render([_name]));
        Assert.Empty(Page);
    }

    [Fact]
    public void A_histogram_has_the_buckets_that_its_instrument_advises()
    {
        var histogram = _meter.CreateHistogram(_name, "s", "Time.", [], new InstrumentAdvice<double> { HistogramBucketBoundaries = [0.5, 2] });
        histogram.Record(0.25);
        histogram.Record(1);

        Assert.Contains($"# TYPE {_name} histogram\n", Page);
        Assert.Contains($"{_name}_sum 1.25\n", Page);
        Assert.Contains($"{_name}_bucket{{le=\"0.5\"}} 1\n{_name}_bucket{{le=\"2\"}} 2\n{_name}_bucket{{le=\"+Inf\"}} 2\n", Page);
    }

    [Fact]
    public void A_thing_that_is_gone_has_no_series_any_more()
    {
        List<string> topics = ["kept", "deleted"];
        _meter.CreateObservableGauge(_name, () => topics.Select(topic => new Measurement<int>(1, new KeyValuePair<string, object?>("topic", topic))));
        Assert.Contains("deleted", Page);

        topics.Remove("deleted");

        Assert.Equal($"# HELP {_name} {_name}\n# TYPE {_name} gauge\n{_name}{{topic=\"kept\"}} 1\n", Page);
    }

    [Fact]
    public void Nodes_of_one_process_share_a_metric_until_one_of_them_stops()
    {
        using var other = new Meter("Platform.ExporterTests");
        foreach (var (meter, node) in new[] { (_meter, 1), (other, 2) })
            meter.CreateObservableCounter(_name, () => new Measurement<long>(10 * node, new KeyValuePair<string, object?>("broker", node)));
        Assert.Contains($"{_name}{{broker=\"1\"}} 10\n", Page);
        Assert.Contains($"{_name}{{broker=\"2\"}} 20\n", Page);

        other.Dispose();

        Assert.DoesNotContain("broker=\"2\"", Page);
    }

    [Fact]
    public void What_two_nodes_of_a_process_measure_alike_is_told_once_by_the_newest()
    {
        using var newest = new Meter("Platform.ExporterTests");
        foreach (var (meter, value) in new[] { (_meter, 10), (newest, 20) })
            meter.CreateObservableGauge(_name, () => value);

        Assert.EndsWith($"# TYPE {_name} gauge\n{_name} 20\n", Page);
    }

    [Fact]
    public void What_goes_up_and_down_is_added_up()
    {
        var open = _meter.CreateUpDownCounter<int>(_name);
        open.Add(3);
        open.Add(-1);

        Assert.EndsWith($"# TYPE {_name} gauge\n{_name} 2\n", Page);
    }

    [Fact]
    public void Only_what_is_asked_for_is_read()
    {
        var reads = 0;
        _meter.CreateObservableGauge(_name + "_other", () => ++reads);

        Assert.Equal("", Page);
        Assert.Equal(0, reads);
    }

    [Fact]
    public void More_series_than_a_page_should_have_are_told_only_to_those_who_ask_for_them()
    {
        var made = 0;
        Measurement<int> Measure(int partition)
        {
            made++;
            return new(partition, new KeyValuePair<string, object?>("partition", partition));
        }
        _meter.CreateObservableGauge(_name, () => PrometheusExporter.Takes(PrometheusExporter.MaxSeriesUnasked + 1)
            ? Enumerable.Range(0, PrometheusExporter.MaxSeriesUnasked + 1).Select(Measure) : []);

        Assert.Contains($"/metrics?name[]={_name}\n", _exporter.Render(), StringComparison.Ordinal);
        Assert.Equal(0, made);

        var last = PrometheusExporter.MaxSeriesUnasked;
        Assert.Contains($"{_name}{{partition=\"{last}\"}} {last}\n", Page, StringComparison.Ordinal);
    }

    [Theory]
    [InlineData("deflate, gzip;q=0.9", true)]
    [InlineData("gzip;q=0", false)]
    [InlineData(null, false)]
    public async Task Readers_who_can_read_it_get_a_short_page(string? acceptEncoding, bool isCompressed)
    {
        _meter.CreateObservableGauge(_name, () => 7);
        var coding = "";
        using var body = new MemoryStream();

        await _exporter.AnswerAsync(body, [_name], acceptEncoding, name => coding = name, CancellationToken.None);

        body.Position = 0;
        using var text = new StreamReader(isCompressed ? new GZipStream(body, CompressionMode.Decompress) : body);
        Assert.Equal(isCompressed ? "gzip" : "", coding);
        Assert.EndsWith($"{_name} 7\n", await text.ReadToEndAsync(), StringComparison.Ordinal);
    }

    [Fact]
    public void Metrics_are_described_before_they_have_values()
    {
        _meter.CreateObservableGauge(_name, () => Array.Empty<Measurement<int>>(), null, "Things.", PrometheusExporter.Labels("topic", "partition"));

        var described = _exporter.Describe().Single(metric => metric.Name == _name);

        Assert.Equal(("gauge", "Things.", "partition, topic"), (described.Type, described.Help, string.Join(", ", described.Labels)));
    }
}
