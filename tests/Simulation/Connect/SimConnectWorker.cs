using Platform.Client;
using Platform.Connect;
using Platform.Connect.Configuration;
using Platform.Connect.Workers;
using Platform.Connectors.Converters;
using Platform.ConnectPlugins;
using Platform.Simulation.Nodes;

namespace Platform.Simulation.Connect;

/// <summary>A machine that runs a real Connect worker, and starts it again after it has ended.</summary>
internal sealed class SimConnectWorker
{
    private const int MaxDowntimeMs = 8_000;

    private static readonly Config Configs = new(
        ("group.id", "connect"), ("config.storage.topic", "configs"), ("offset.storage.topic", "offsets"), ("status.storage.topic", "status"),
        ("offset.storage.partitions", "2"), ("status.storage.partitions", "1"),
        ("config.storage.min.insync.replicas", "2"), ("offset.storage.min.insync.replicas", "2"), ("status.storage.min.insync.replicas", "2"),
        ("config.storage.replication.factor", "3"), ("offset.storage.replication.factor", "3"), ("status.storage.replication.factor", "3"),
        ("key.converter", "StringConverter"), ("value.converter", "StringConverter"), ("exactly.once.source.support", "enabled"),
        ("session.timeout.ms", "6000"), ("rebalance.timeout.ms", "10000"), ("request.timeout.ms", "3000"), ("producer.request.timeout.ms", "3000"));

    private readonly NodeCluster _cluster;
    private readonly Random _random;
    private SimClient _client = null!;

    public SimConnectWorker(NodeCluster cluster, string id)
    {
        _cluster = cluster;
        _random = SimRandom.Stream(cluster.Seed, id);
        Id = id;
        Start();
    }

    public string Id { get; }

    /// <summary>Null while the process is down.</summary>
    public Worker? Worker { get; private set; }

    public bool IsServing => Worker is { Started.IsCompletedSuccessfully: true };

    public void Kill() => End(_client);

    public void Pause(int ms) => _client.Process.Pause(ms);

    public void Stop()
    {
        if (Worker is not { } worker)
            return;
        var client = _client;
        Worker = null;
        client.Process.Run(async () =>
        {
            await worker.DisposeAsync();
            End(client);
        });
    }

    /// <summary>Runs a request as the REST API would. The result is false if it has failed, and never comes if the process ends.</summary>
    public Task<bool> SendAsync(Func<ConnectorOperations, Task> request)
    {
        var outcome = new TaskCompletionSource<bool>();
        var operations = new ConnectorOperations(Worker!);
        _client.Process.Run(async () =>
        {
            try
            {
                await request(operations);
                outcome.SetResult(true);
            }
            catch (Exception error) when (error is KafkaException or ObjectDisposedException)
            {
                outcome.SetResult(false);
            }
        });
        return outcome.Task;
    }

    private void Start()
    {
        var client = _client = _cluster.NewClient();
        var network = client.Admin();
        client.Process.Run(async () =>
        {
            var config = new WorkerConfig(Configs.With([new("bootstrap.servers", network.BootstrapServers)]).Values);
            var worker = Worker = new Worker(new WorkerOptions(config, () => [typeof(CounterSource).Assembly, typeof(StringConverter).Assembly])
            {
                AdaptClient = options => options with { TimeProvider = network.TimeProvider, Connect = network.Connect },
            });
            worker.Start(Id);
            try
            {
                await worker.Started;
            }
            catch (Exception error) when (error is KafkaException or OperationCanceledException)
            {
                End(client);
            }
        });
    }

    private void End(SimClient client)
    {
        if (!client.Process.IsAlive)
            return;
        client.Kill();
        Worker = null;
        _cluster.Scheduler.After(_random.Next(MaxDowntimeMs), Start);
    }
}
