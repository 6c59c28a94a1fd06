using Microsoft.AspNetCore.Builder;
using Platform.Client.Balancing;
using Platform.Client.Producing;
using Platform.Dashboard.Hosting;
using Platform.Storage;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>One cluster whose brokers are each in another trouble, with a topic that suffers from it, and a dashboard beside it.</summary>
public sealed class TroubledCopies : IAsyncLifetime
{
    private const int Well = 1;
    private const int Refusing = 2;
    private const int Stopped = 3;
    private const int Silent = 4;
    private const int Broken = 5;
    private const int Full = 6;

    private readonly Dictionary<int, MemoryFileSystem> _disks = Enumerable.Range(Well, Full).ToDictionary(id => id, _ => new MemoryFileSystem());
    private TestCluster _nodes = null!;
    private AdminClient _admin = null!;
    private WebApplication _app = null!;

    /// <summary>Where the dashboard is.</summary>
    public Uri Address => DashboardHost.AddressOf(_app);

    /// <summary>Where the brokers are.</summary>
    public string BootstrapServers => _nodes.BootstrapServers;

    public async Task InitializeAsync()
    {
        _nodes = await TestCluster.StartAsync(["broker,controller", .. Enumerable.Repeat("broker", Full - 1)], new()
        {
            ["log.dirs"] = "/first,/second",
            ["metadata.log.dir"] = "/metadata",
            ["platform.http.listener"] = $"127.0.0.{{id}}:{Ports.Free()}",
            ["replica.lag.time.max.ms"] = "1000",
            ["replica.fetch.max.bytes"] = "4096",
            // Who is killed stays in the list.
            ["broker.session.timeout.ms"] = "900000",
            ["platform.broker.crash.detection.enable"] = "false",
        }, files: id => _disks[id]);
        _admin = _nodes.Admin();
        await _admin.CreateTopicsAsync(
        [
            Topic("stopped", Well, Stopped), Topic("alone", Stopped), Topic("silent", Well, Silent), Topic("behind", Well, Refusing),
            Topic("broken", Well, Broken), Topic("full", Well, Full), Topic("throttled", Well), Topic("copying", Well),
        ]).ThrowIfAnyFailed();
        // A broker copies a batch first and waits then, each time for some seconds.
        for (var batch = 0; batch < 50; batch++)
            await WriteAsync("throttled", new byte[20_000]);
        await ThrottleAsync("throttled", bytesPerSecond: 1_000);
        // In order, while all others are well: the controller waits for them.
        await _nodes.StopAsync(Stopped);
        Break();
        foreach (var topic in new[] { "behind", "broken", "full", "copying" })
            await WriteAsync(topic, new byte[10]);
        await _admin.AlterPartitionReassignmentsAsync(new Dictionary<TopicPartition, IReadOnlyList<int>?>
        {
            [new("throttled", 0)] = [Well, Refusing],
            [new("copying", 0)] = [Well, Refusing],
        }).ThrowIfAnyFailed();
        await _nodes.KillAsync(Silent);
        await WriteAsync("silent", new byte[10]);
        foreach (var topic in new[] { "behind", "broken", "full", "silent" })
            await UntilFollowerIsDroppedAsync(topic);
        _app = DashboardHost.Build(new DashboardOptions { BootstrapServers = BootstrapServers, DashboardPort = 0 });
        await _app.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _app.DisposeAsync();
        await _admin.DisposeAsync();
        await _nodes.DisposeAsync();
    }

    private static NewTopic Topic(string name, params int[] brokers) => new(name)
    {
        ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [0] = brokers },
        Configs = new Dictionary<string, string?> { ["min.insync.replicas"] = "2" },
    };

    private async Task WriteAsync(string topic, byte[] value)
    {
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = _nodes.BootstrapServers, Acks = Acks.Leader });
        await producer.SendAsync(new ProducerRecord(topic, value) { Partition = 0 });
    }

    private Task UntilFollowerIsDroppedAsync(string topic) =>
        Eventually.TrueAsync(async () =>
            (await _admin.DescribeTopicAsync(topic)).Partition(0)!.InSyncReplicas is [Well]);

    private Task ThrottleAsync(string topic, long bytesPerSecond) => _admin.IncrementalAlterConfigsAsync(
        new Dictionary<ConfigResource, IReadOnlyList<AlterConfig>>
        {
            [ConfigResource.Broker(Refusing)] = [AlterConfig.Set(AdminRebalanceCluster.FollowerRate, $"{bytesPerSecond}")],
            [ConfigResource.Topic(topic)] = [AlterConfig.Set(AdminRebalanceCluster.FollowerReplicas, "*")],
        }).ThrowIfAnyFailed();

    private void Break()
    {
        _disks[Refusing].Fault = (operation, path) => operation == DiskOperation.Write && (path.Contains("/behind-0/") || path.Contains("/copying-0/"))
            ? new OutOfDescriptorsException(path) : null;
        _disks[Full].Fault = (operation, path) => operation == DiskOperation.Write && path.Contains("/full-0/") ? new DiskFullException(path) : null;
        _disks[Full].WriteAllBytes("/first/of-others", new byte[20_000_000]);
        _disks[Full].Capacity = 1 << 30;
        _disks[Full].Capacity = ((1 << 30) - _disks[Full].AvailableBytes("/")) * 100 / 97;
        _disks[Broken].Fault = (_, path) => path.Contains("/broken-0") ? new IOException("EIO") : null;
    }
}
