using System.Diagnostics;
using System.Net.Sockets;
using Platform.Protocol;

namespace Platform.Load.Broker;

/// <summary>Starts a server and measures how long it takes until it is of use, and how much memory it has when idle:
/// either until a line of its output says <c>ready</c>, or until it has acknowledged a record.</summary>
internal sealed class StartRun(Arguments options)
{
    private const short ProduceVersion = 7;
    private static readonly TimeSpan Retry = TimeSpan.FromMilliseconds(1);
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);

    private readonly string _command = options.Text("command", "");
    private readonly string _server = options.Text("server", "");
    private readonly int _settleMs = options.Number("settle-ms", 5000);

    public async Task RunAsync()
    {
        var words = _command.Split('\n', StringSplitOptions.RemoveEmptyEntries);
        if (words.Length == 0)
            throw new ArgumentException("start needs --command, the program and its arguments, one per line");
        var clock = Stopwatch.StartNew();
        using var process = Process.Start(
            new ProcessStartInfo(words[0], words[1..]) { RedirectStandardOutput = true, RedirectStandardError = true })!;
        process.ErrorDataReceived += static (_, _) => { };
        process.BeginErrorReadLine();
        await (_server.Length > 0 ? FirstRecordAsync() : ReadyLineAsync(process)).WaitAsync(Patience);
        var elapsed = clock.Elapsed.TotalMilliseconds;
        await Task.Delay(_settleMs);
        Figure.Print("ms", elapsed);
        Figure.Print("MB", ProcessUsage.ResidentBytes(process.Id) / 1e6);
        process.Kill();
        await process.WaitForExitAsync();
    }

    private static async Task ReadyLineAsync(Process process)
    {
        while (await process.StandardOutput.ReadLineAsync() is { } line)
            if (line == "ready")
                return;
        throw new InvalidDataException("the server ended before it was ready");
    }

    private async Task FirstRecordAsync()
    {
        await WaitForPortAsync();
        var plan = new LoadPlan { Server = _server, Topic = "first", Partitions = 1 };
        await Topics.EnsureAsync(plan, Retry);
        using var socket = await LoadRun.ConnectAsync(_server);
        var batch = ProduceConnection.BuildBatch(100, 10);
        var frames = new FrameReceiver(socket);
        var error = ErrorCode.NotLeaderOrFollower;
        // Kafka tells of a new partition before it leads it.
        for (; error == ErrorCode.NotLeaderOrFollower; await Task.Delay(Retry))
            error = (await Topics.AskAsync(socket, frames, ProduceConnection.RequestFor(plan, 0, batch), ProduceVersion))
                .Responses[0].PartitionResponses[0].ErrorCode;
        if (error != ErrorCode.None)
            throw new InvalidDataException($"the first record failed: {error}");
    }

    private async Task WaitForPortAsync()
    {
        while (true)
        {
            try
            {
                using var socket = await LoadRun.ConnectAsync(_server);
                return;
            }
            catch (SocketException)
            {
                await Task.Delay(Retry);
            }
        }
    }
}
