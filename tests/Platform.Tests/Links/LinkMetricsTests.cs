using System.Diagnostics.Metrics;
using Platform.Tests.Backups;
using Platform.Tests.Cli;

namespace Platform.Tests.Links;

[Trait("Suite", "Slow")]
public sealed class LinkMetricsTests(CliFolder cli, ClusterPair clusters) : LinkTestBase(cli, clusters)
{
    [Fact]
    public async Task A_paused_mirror_has_its_state_and_its_lag_as_metrics()
    {
        await Source.CreateTopicAsync(Name);
        await SendAsync("copied");
        await using var link = StartLink();
        await UntilEqualAsync();
        Assert.Equal(0, (await RunAsync("pause")).ExitCode);
        await Eventually.TrueAsync(() => Measure().Contains($"kafka_connect_link_mirror_state {Name} PAUSED {Name} 1"));

        // A fetch that was in flight at the pause can still copy records.
        await Eventually.TrueAsync(async () =>
        {
            await SendAsync("a");
            return Measure().Exists(line => line.StartsWith($"kafka_connect_link_mirror_lag {Name} {Name} ")
                && !line.EndsWith(" 0"));
        });
        Assert.Contains($"kafka_connect_link_problems {Name} 0 0", Measure());
    }

    [Fact]
    public async Task The_copied_bytes_are_those_of_the_batches()
    {
        const int ValueBytes = 10_000;
        const int MaxOverhead = 200;
        await Source.CreateTopicAsync(Name);
        await SendAsync(new string('a', ValueBytes));

        await using var link = StartLink();

        var prefix = $"kafka_connect_link_copied_bytes_total {Name} {Name} ";
        await Eventually.AssertAsync(() =>
        {
            var line = Assert.Single(Measure(), line => line.StartsWith(prefix, StringComparison.Ordinal));
            Assert.InRange(long.Parse(line[prefix.Length..]), ValueBytes, ValueBytes + MaxOverhead);
            return Task.CompletedTask;
        });
    }

    /// <summary>A line for each series, with its name, the values of its labels, and its value.</summary>
    internal static List<string> Measure()
    {
        var lines = new List<string>();
        using var listener = new MeterListener();
        listener.InstrumentPublished = (instrument, _) =>
        {
            if (instrument.Meter.Name == "Platform.Links")
                listener.EnableMeasurementEvents(instrument);
        };
        listener.SetMeasurementEventCallback<long>((instrument, value, labels, _) =>
            lines.Add($"{instrument.Name} {string.Join(' ', labels.ToArray().Select(label => label.Value))} {value}"));
        listener.Start();
        listener.RecordObservableInstruments();
        return lines;
    }
}
