using Platform.Client.Admin;
using Platform.Client.Producing;
using Platform.Cluster.Metadata;

namespace Platform.Broker.Tests.Replication;

/// <summary>Real threads block in the writes of broker 2, which leads the partition.</summary>
public sealed class StallHandoverTests : IAsyncLifetime
{
    private const int Leader = 2;
    private static readonly TopicPartition Orders = new("orders", 0);

    private readonly MemoryFileSystem[] _disks = [new(), new(), new()];
    private readonly TaskCompletionSource _recovered = new();
    private readonly HttpClient _http = new() { BaseAddress = new Uri($"http://127.0.0.1:{Ports.Free()}") };
    private TestCluster _cluster = null!;

    private PartitionRegistration State => _cluster.Running[1].Image.Topics.Find(Orders)!;

    public async Task InitializeAsync()
    {
        var configs = new Dictionary<string, string> { ["platform.log.dir.stall.timeout.ms"] = "1000" };
        _cluster = await TestCluster.StartAsync(["broker,controller", "broker", "broker"], configs, files: id => _disks[id - 1]);
        await _cluster.StopAsync(Leader);
        _cluster.Set(Leader, "platform.http.listener", _http.BaseAddress!.Authority);
        await _cluster.StartAsync(Leader);
        await using var admin = _cluster.Admin();
        var topic = new NewTopic(Orders.Topic) { ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [0] = [Leader, 3, 1] } };
        (await admin.CreateTopicsAsync([topic])).ThrowIfAnyFailed();
    }

    public async Task DisposeAsync()
    {
        _recovered.TrySetResult();
        _http.Dispose();
        await _cluster.DisposeAsync();
    }

    [Theory]
    [InlineData("orders-0")]
    [InlineData("/")]
    public async Task A_producer_continues_during_the_stall_and_the_leadership_returns_after_it(string stalledPaths)
    {
        await using var producer = _cluster.Producer();
        await producer.SendAsync(new ProducerRecord(Orders.Topic, "before"u8.ToArray()));
        _disks[Leader - 1].BeforeWrite = path => (path.Contains(stalledPaths) ? _recovered.Task : Task.CompletedTask).Wait();

        var during = await producer.SendAsync(new ProducerRecord(Orders.Topic, "during"u8.ToArray()));

        Assert.Equal(1, during.Offset);
        await Eventually.TrueAsync(() => State.Leader != Leader && !State.Isr.Contains(Leader));
        using var readiness = await _http.GetAsync("/health/ready");
        Assert.Matches("^not ready: .*\nwarning: the log directory .* has been stalled", await readiness.Content.ReadAsStringAsync());

        _recovered.SetResult();

        await Eventually.TrueAsync(() => State.Leader == Leader);
        var after = await producer.SendAsync(new ProducerRecord(Orders.Topic, "after"u8.ToArray()));
        Assert.Equal(2, after.Offset);
    }
}
