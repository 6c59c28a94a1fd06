using System.Diagnostics;
using System.Net;
using System.Net.Sockets;

namespace Platform.Load.Broker;

/// <summary>Runs the connections of a plan for its time, each with a fixed number of requests in flight.</summary>
internal sealed class LoadRun(LoadPlan plan, Func<int, ILoadConnection> newConnection)
{
    private volatile bool _measuring;
    private volatile bool _stopping;

    public async Task RunAsync()
    {
        var connections = Enumerable.Range(0, plan.Connections).Select(RunConnectionAsync).ToList();
        await Task.Delay(TimeSpan.FromSeconds(plan.WarmupSeconds));
        var cpuBefore = ProcessUsage.CpuSeconds(plan.Pid);
        var clock = Stopwatch.StartNew();
        _measuring = true;
        await Task.WhenAny(Task.Delay(TimeSpan.FromSeconds(plan.Seconds)), Task.WhenAll(connections));
        _measuring = false;
        var seconds = clock.Elapsed.TotalSeconds;
        var cpuSeconds = ProcessUsage.CpuSeconds(plan.Pid) - cpuBefore;
        _stopping = true;
        Report(await Task.WhenAll(connections), seconds, cpuSeconds);
    }

    private static void Report(Tally[] tallies, double seconds, double cpuSeconds)
    {
        var latencies = new LatencyHistogram();
        foreach (var tally in tallies)
            latencies.Add(tally.Latencies);
        var bytes = tallies.Sum(t => t.Bytes);
        var requests = tallies.Sum(t => t.Requests);
        if (bytes > 0)
            Figure.Print("MB/s", bytes / 1e6 / seconds);
        else
            Figure.Print("requests/s", requests / seconds);
        Figure.Print("p99, ms", latencies.Percentile(0.99) / 1e6);
        Figure.Print("broker CPU microseconds per request", cpuSeconds * 1e6 / requests);
    }

    private async Task<Tally> RunConnectionAsync(int number)
    {
        var tally = new Tally();
        using var socket = await ConnectAsync(plan.Server);
        var receiver = new FrameReceiver(socket);
        var load = newConnection(number);
        var sentAt = new Queue<long>(plan.InFlight);
        while (sentAt.Count < plan.InFlight)
            await SendAsync(socket, load, sentAt);
        while (sentAt.Count > 0)
        {
            var response = await receiver.ReceiveAsync().ConfigureAwait(false)
                ?? throw new InvalidDataException("the server closed the connection");
            var bytes = load.Accept(response);
            if (_measuring)
                tally.Count(bytes, Stopwatch.GetElapsedTime(sentAt.Peek()));
            sentAt.Dequeue();
            if (!_stopping)
                await SendAsync(socket, load, sentAt).ConfigureAwait(false);
        }
        return tally;
    }

    private static async ValueTask SendAsync(Socket socket, ILoadConnection load, Queue<long> sentAt)
    {
        sentAt.Enqueue(Stopwatch.GetTimestamp());
        for (var rest = load.NextRequest(); rest.Length > 0;)
            rest = rest[await socket.SendAsync(rest).ConfigureAwait(false)..];
    }

    internal static async Task<Socket> ConnectAsync(string server)
    {
        var socket = new Socket(AddressFamily.InterNetwork, SocketType.Stream, ProtocolType.Tcp) { NoDelay = true };
        await socket.ConnectAsync(IPEndPoint.Parse(server.Replace("localhost", "127.0.0.1", StringComparison.Ordinal)));
        return socket;
    }

    /// <summary>What one connection counted.</summary>
    private sealed class Tally
    {
        public LatencyHistogram Latencies { get; } = new();
        public long Bytes { get; private set; }
        public long Requests { get; private set; }

        public void Count(long bytes, TimeSpan latency)
        {
            Bytes += bytes;
            Requests++;
            Latencies.Record((long)latency.TotalNanoseconds);
        }
    }
}
