using System.Globalization;

namespace Platform.Chaos.Nodes;

/// <summary>The threads and descriptors of a node before the load, to which it must return afterwards.</summary>
public sealed class IdleUsage(ChaosCluster cluster, ChaosNode node)
{
    // The first requests start threads of the runtime, and open connections between the brokers, which stay.
    private const int MoreThreads = 8;
    private const int MoreDescriptors = 24;

    private const string RequestMemoryMetric = "platform_request_memory_bytes";
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);
    private static readonly HttpClient Http = new(new SocketsHttpHandler { UseProxy = false });

    private readonly int _threads = CountThreads(node);
    private readonly int _descriptors = CountDescriptors(node);

    /// <summary>Waits until the node is back at these values and uses no request memory, or records a failure.</summary>
    public async Task WhenBackAsync(Recorder recorder)
    {
        var deadline = Recorder.NowUs + (long)Limit.TotalMicroseconds;
        while (true)
        {
            var requestBytes = await ReadRequestMemoryAsync();
            var threads = CountThreads(node);
            var descriptors = CountDescriptors(node);
            var usage = $"{requestBytes} bytes of request memory, {threads} threads (idle: {_threads}), "
                + $"{descriptors} descriptors (idle: {_descriptors})";
            if (requestBytes == 0 && threads <= _threads + MoreThreads && descriptors <= _descriptors + MoreDescriptors)
            {
                Console.WriteLine($"  node {node.Id} after the load: {usage}");
                return;
            }
            if (Recorder.NowUs > deadline)
            {
                recorder.Add(new Failure($"node {node.Id}", $"not idle {Limit.TotalSeconds} s after the load: {usage}"));
                return;
            }
            await Task.Delay(500);
        }
    }

    private static int CountThreads(ChaosNode node) => Directory.GetDirectories($"/proc/{node.ProcessId}/task").Length;

    // One descriptor for each existing file is not a leak: logs grow, and the runtime loads assemblies.
    private static int CountDescriptors(ChaosNode node)
    {
        var targets = new DirectoryInfo($"/proc/{node.ProcessId}/fd").GetFileSystemInfos()
            .Select(static descriptor => descriptor.LinkTarget)
            .Where(static target => target?.EndsWith(".dll") == false)
            .ToList();
        return targets.Count - targets.Distinct().Count(File.Exists);
    }

    private async Task<double> ReadRequestMemoryAsync()
    {
        var page = await Http.GetStringAsync($"http://{cluster.Network.AddressOf(node.Id)}:{ChaosCluster.HttpPort}/metrics");
        var pools = page.Split('\n').Where(static line => line.StartsWith(RequestMemoryMetric + "{")).ToList();
        if (pools.Count == 0)
            throw new InvalidOperationException($"node {node.Id} does not report {RequestMemoryMetric}");
        return pools.Sum(static line => double.Parse(line.Split(' ')[^1], CultureInfo.InvariantCulture));
    }
}
