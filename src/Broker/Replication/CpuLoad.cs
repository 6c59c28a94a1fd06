using System.Globalization;

namespace Platform.Broker.Replication;

/// <summary>Whether the CPUs were busy recently: those of a Linux machine, or the share of them that this process may
/// use.</summary>
/// <param name="time">The clock.</param>
/// <param name="read">Reads the running totals.</param>
internal sealed class CpuLoad(TimeProvider time, Func<CpuTotals> read)
{
    public const int SampleMs = 250;

    /// <summary>From this utilization on, a request waits for a CPU about as long as it uses one.</summary>
    private const double BusyShare = 0.5;

    private readonly Lock _sampling = new();
    private CpuTotals _totals = read();
    private long _sampledAtMs = time.SteadyMs();
    private volatile bool _isBusy;

    /// <summary>The caller takes a sample if the last one is too old, so an idle broker takes none.</summary>
    public bool IsBusy()
    {
        if (time.SteadyMs() - Volatile.Read(ref _sampledAtMs) < SampleMs || !_sampling.TryEnter())
            return _isBusy;
        try
        {
            var (nowMs, totals) = (time.SteadyMs(), read());
            var ofMachine = (double)(totals.Busy - _totals.Busy) / Math.Max(1, totals.All - _totals.All);
            var ofProcess = (totals.ProcessMsPerCpu - _totals.ProcessMsPerCpu) / Math.Max(1, nowMs - _sampledAtMs);
            _totals = totals;
            Volatile.Write(ref _sampledAtMs, nowMs);
            return _isBusy = Math.Max(ofMachine, ofProcess) >= BusyShare;
        }
        finally
        {
            _sampling.Exit();
        }
    }
}

/// <summary>CPU time so far.</summary>
/// <param name="Busy">The ticks in which the machine's CPUs were not idle.</param>
/// <param name="All">All ticks of the machine's CPUs.</param>
/// <param name="ProcessMsPerCpu">The time of this process, divided by the CPUs that its container allows.</param>
internal readonly record struct CpuTotals(long Busy, long All, double ProcessMsPerCpu)
{
    public static CpuTotals Read()
    {
        var process = Environment.CpuUsage.TotalTime.TotalMilliseconds / Environment.ProcessorCount;
        try
        {
            return Parse(File.ReadLines("/proc/stat").FirstOrDefault(""), process);
        }
        catch (Exception error) when (error is IOException or UnauthorizedAccessException or FormatException)
        {
            // A sandbox can hide the file.
            return new CpuTotals(0, 0, process);
        }
    }

    /// <summary>Parses the first line of <c>/proc/stat</c>.</summary>
    public static CpuTotals Parse(string line, double processMsPerCpu)
    {
        var ticks = line.Split(' ', StringSplitOptions.RemoveEmptyEntries).Skip(1)
            .Select(static field => long.Parse(field, CultureInfo.InvariantCulture)).ToArray();
        if (ticks is not [var user, var nice, var system, var idle, var ioWait, var irq, var softIrq, var steal, ..])
            throw new FormatException($"Unexpected CPU statistics: '{line}'.");
        var busy = user + nice + system + irq + softIrq + steal;
        return new CpuTotals(busy, busy + idle + ioWait, processMsPerCpu);
    }
}
