using Platform.Client.Admin;

namespace Platform.Chaos.Pipeline;

/// <summary>Three combined nodes on loopback that compact their logs every 5 seconds.</summary>
internal sealed class ThreeBrokers(string folder) : IAsyncDisposable
{
    public const int Count = 3;

    private readonly int[] _ports = [.. Enumerable.Range(0, Count).Select(_ => Ports.Free())];
    private readonly int[] _controllerPorts = [.. Enumerable.Range(0, Count).Select(_ => Ports.Free())];
    private readonly TestProcess?[] _processes = new TestProcess?[Count];

    public string BootstrapServers => string.Join(',', _ports.Select(port => $"127.0.0.1:{port}"));

    public ClientOptions Client => new() { BootstrapServers = BootstrapServers };

    public async Task StartAsync()
    {
        for (var node = 0; node < Count; node++)
            Start(node);
        await UntilInSyncAsync();
    }

    /// <summary>One step of a rolling restart: a controlled shutdown, a start, and the wait for full ISRs.</summary>
    public async Task RestartAsync(int node)
    {
        await StopAsync(node, isClean: true);
        Start(node);
        await UntilInSyncAsync();
    }

    /// <summary>Kills all nodes and deletes their data.</summary>
    public async Task DestroyAsync()
    {
        await DisposeAsync();
        for (var node = 0; node < Count; node++)
            Directory.Delete(DataOf(node), recursive: true);
    }

    public async ValueTask DisposeAsync()
    {
        for (var node = 0; node < Count; node++)
            await StopAsync(node, isClean: false);
    }

    private string DataOf(int node) => Path.Combine(folder, $"data-{node}");

    private void Start(int node)
    {
        var voters = _controllerPorts.Select((port, id) => $"{id}@127.0.0.1:{port}");
        string[] configs =
        [
            "process.roles=broker,controller", $"node.id={node}", $"log.dirs={DataOf(node)}",
            $"listeners=PLAINTEXT://127.0.0.1:{_ports[node]},CONTROLLER://127.0.0.1:{_controllerPorts[node]}",
            "controller.listener.names=CONTROLLER", $"controller.quorum.voters={string.Join(',', voters)}",
            "default.replication.factor=3", "min.insync.replicas=2", "group.initial.rebalance.delay.ms=0",
            "offsets.topic.num.partitions=3", "transaction.state.log.num.partitions=3",
            "log.roll.ms=5000", "log.cleaner.backoff.ms=1000", "log.cleaner.min.cleanable.ratio=0.01",
        ];
        var command = TestCommand.Platform(["broker", .. configs.SelectMany(config => new[] { "--override", config })]);
        _processes[node] = (command with { Variables = [$"CLUSTER_ID={NodeProperties.ClusterId}"] }).Start();
    }

    private async Task StopAsync(int node, bool isClean)
    {
        if (_processes[node] is not { } process)
            return;
        _processes[node] = null;
        await (isClean ? process.TerminateAsync() : process.KillAsync());
        await File.AppendAllTextAsync(Path.Combine(folder, $"broker-{node}.log"), process.Log);
        await process.DisposeAsync();
    }

    private async Task UntilInSyncAsync()
    {
        for (var node = 0; node < Count; node++)
            await _processes[node]!.UntilListeningAsync(_ports[node]);
        await using var admin = new AdminClient(Client);
        await Eventually.TrueAsync(async () => (await admin.DescribeClusterAsync()).Brokers.Count == Count);
        await Eventually.TrueAsync(async () => (await admin.ListTopicsAsync(includeInternal: true))
            .SelectMany(topic => topic.Partitions).All(partition => partition.InSyncReplicas.Count == Count));
    }
}
