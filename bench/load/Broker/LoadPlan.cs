namespace Platform.Load.Broker;

/// <summary>The parameters of one measurement with prepared requests.</summary>
internal sealed record LoadPlan
{
    public required string Server { get; init; }

    /// <summary>Process whose CPU time and memory are measured; 0 for none.</summary>
    public int Pid { get; init; }

    public string Topic { get; init; } = "bench";
    public int Partitions { get; init; } = 4;

    /// <summary>The first partition to use: what is read again and again must not lie among what is written.</summary>
    public int FirstPartition { get; init; }

    public int Connections { get; init; }
    public int BatchBytes { get; init; }
    public int RecordBytes { get; } = 100;
    public short Acks { get; init; } = 1;
    public int InFlight { get; init; }
    public int MaxBytes { get; } = 1024 * 1024;
    public double Seconds { get; init; }
    public double WarmupSeconds { get; init; }
    public int PreloadMegabytes { get; init; }

    public static LoadPlan From(Arguments options) => new()
    {
        Server = options.Text("server", ""),
        Pid = options.Number("pid", 0),
        FirstPartition = options.Number("first-partition", 0),
        Connections = options.Number("connections", 4),
        BatchBytes = options.Number("batch-bytes", 128 * 1024),
        Acks = (short)options.Number("acks", 1),
        InFlight = options.Number("in-flight", 1),
        Seconds = options.Number("seconds", 5),
        WarmupSeconds = options.Number("warmup", 1),
        PreloadMegabytes = options.Number("preload-mb", 256),
    };

    /// <summary>The partition of a connection.</summary>
    public int PartitionOf(int connection) => FirstPartition + (connection % Partitions);

    public async Task ProduceAsync()
    {
        await Topics.EnsureAsync(this);
        await new LoadRun(this, number => new ProduceConnection(this, number)).RunAsync();
    }

    public async Task FetchAsync()
    {
        await Topics.EnsureAsync(this);
        await PreloadAsync();
        await new LoadRun(this, number => new FetchConnection(this, number)).RunAsync();
    }

    public Task ApiVersionsAsync() => new LoadRun(this, _ => new SmallConnection()).RunAsync();

    // Each partition gets its share once; a later run finds it there.
    private async Task PreloadAsync()
    {
        for (var partition = 0; partition < Partitions; partition++)
        {
            var share = PreloadMegabytes * 1_000_000L / Partitions;
            await new Preload(this, FirstPartition + partition).FillAsync(share);
        }
    }
}
