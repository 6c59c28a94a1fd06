using System.Runtime;

namespace Platform.Load.Clients;

/// <summary>Measures the records per CPU second of one producer or consumer, which has the process to itself.</summary>
internal sealed class ClientRun(Arguments options)
{
    private readonly string _run = options.Text("run", "");
    private readonly Workload _workload = new(
        options.Text("server", ""),
        options.Text("topic", ""),
        options.Number("records", 2_000_000),
        options.Number("bytes", 100));

    public async Task RunAsync()
    {
        await WarmUpAsync();
        Figure.Print("records per CPU second", await MeasureAsync(_workload));
    }

    // Tiered compilation takes several passes and about two CPU seconds. A service pays that only once.
    private async Task WarmUpAsync()
    {
        for (var pass = 0; pass < 4; pass++)
        {
            await MeasureAsync(_workload with { Records = _workload.Records / 10 });
            for (var compiled = -1L; compiled != JitInfo.GetCompiledMethodCount(); await Task.Delay(150))
                compiled = JitInfo.GetCompiledMethodCount();
        }
    }

    private async Task<double> MeasureAsync(Workload load)
    {
        var meter = new CpuMeter(load);
        await (_run switch
        {
            "platform-produce" => PlatformRuns.ProduceAsync(load, meter),
            "platform-consume" => PlatformRuns.ConsumeAsync(load, meter),
            "confluent-produce" => Task.Run(() => ConfluentRuns.Produce(load, meter)),
            "confluent-consume" => Task.Run(() => ConfluentRuns.Consume(load, meter)),
            _ => throw new ArgumentException($"there is no run '{_run}'"),
        });
        return meter.RecordsPerCpuSecond ?? throw new InvalidDataException("some records were not delivered");
    }
}
