namespace Platform.Load.Clients;

/// <summary>The records and settings of one run. Both clients get the same properties.</summary>
internal sealed record Workload(string Broker, string Topic, int Records, int ValueBytes)
{
    private readonly string[] _keys = [.. Enumerable.Range(0, 1_024).Select(number => $"customer-{number}")];

    public string Value { get; } = new('x', ValueBytes);

    /// <summary>Records that are processed before the measurement, so that connecting and joining the group are left out.</summary>
    public int WarmUpRecords => Records / 10;

    public int TotalRecords => WarmUpRecords + Records;

    public Dictionary<string, string> ProducerProperties => new()
    {
        ["bootstrap.servers"] = Broker,
        ["acks"] = "all",
        ["enable.idempotence"] = "true",
        ["linger.ms"] = "5",
        ["batch.size"] = "262144",
        ["compression.type"] = "none",
        ["partitioner"] = "murmur2_random",
    };

    public Dictionary<string, string> ConsumerProperties => new()
    {
        ["bootstrap.servers"] = Broker,
        ["group.id"] = $"{Topic}-{Guid.NewGuid()}",
        ["auto.offset.reset"] = "earliest",
        ["enable.auto.commit"] = "false",
        ["isolation.level"] = "read_uncommitted",
        ["check.crcs"] = "true",
        ["max.partition.fetch.bytes"] = "1048576",
    };

    public string KeyOf(int index) => _keys[index % _keys.Length];
}

/// <summary>Counts verified records, and measures the CPU time of the whole process after the warm-up.</summary>
internal sealed class CpuMeter(Workload workload)
{
    private TimeSpan _start;
    private int _count;

    /// <summary>Null until every record was counted.</summary>
    public double? RecordsPerCpuSecond { get; private set; }

    /// <summary>Counts a delivered or consumed record.</summary>
    public void Count(bool isValid)
    {
        if (!isValid)
            throw new InvalidDataException("a record failed or has the wrong content");
        var count = Interlocked.Increment(ref _count);
        if (count == workload.WarmUpRecords)
            _start = Environment.CpuUsage.TotalTime;
        else if (count == workload.TotalRecords)
            RecordsPerCpuSecond = workload.Records / (Environment.CpuUsage.TotalTime - _start).TotalSeconds;
    }
}
