using System.Text;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Tests.Cli;

namespace Platform.Tests.Recovery;

/// <summary>A cluster whose nodes are stopped, moved and lost one by one. Node ids start at 1.</summary>
public sealed class TestNodes : IAsyncDisposable
{
    public static readonly TimeSpan Limit = TimeSpan.FromSeconds(90);

    private readonly DirectoryInfo _folder = Directory.CreateTempSubdirectory("platform-nodes-");

    /// <param name="roles">The process.roles of each node.</param>
    public TestNodes(params string[] roles) =>
        All = [.. roles.Select((role, index) => new TestNode(index + 1, role, Path.Combine(_folder.FullName, $"node-{index + 1}")))];

    public string ClusterId { get; } = Uuid.Random().ToString();

    public IReadOnlyList<TestNode> All { get; }

    /// <summary>Further lines of every server.properties.</summary>
    public string ExtraConfigs { get; set; } = "";

    public string Servers => string.Join(',', All.Where(node => node.IsBroker).Select(node => node.BrokerAddress));

    private IEnumerable<TestNode> Controllers => All.Where(node => node.IsController);

    public TestNode this[int id] => All[id - 1];

    public static string StaticQuorum(params IEnumerable<TestNode> voters) =>
        $"controller.quorum.voters={string.Join(',', voters.Select(node => $"{node.Id}@{node.ControllerAddress}"))}";

    public static Task StartAsync(params IEnumerable<TestNode> nodes) => Task.WhenAll(nodes.Select(node => node.StartAsync()));

    public static Task StopAsync(params IEnumerable<TestNode> nodes) => Task.WhenAll(nodes.Select(node => node.StopAsync()));

    public static async Task<List<string>> ReadAsync(string servers, string topic, int count)
    {
        await using var consumer = new KafkaConsumer(new ConsumerOptions { BootstrapServers = servers, AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign([new TopicPartition(topic, 0)]);
        using var limit = new CancellationTokenSource(Limit);
        var values = new List<string>();
        while (values.Count < count)
        {
            var records = await consumer.PollAsync(TimeSpan.FromSeconds(1), limit.Token);
            values.AddRange(records.Select(record => Encoding.UTF8.GetString(record.Value!.Value.Span)));
        }
        return values;
    }

    /// <summary>Points every node at the current addresses of the controllers.</summary>
    public void Configure(bool isStatic = false)
    {
        var dynamicQuorum = $"controller.quorum.bootstrap.servers={string.Join(',', Controllers.Select(node => node.ControllerAddress))}";
        foreach (var node in All)
            node.Configure($"{(isStatic ? StaticQuorum(Controllers) : dynamicQuorum)}\n{ExtraConfigs}");
    }

    public async Task FormatAndStartAsync(bool isStatic = false)
    {
        Configure(isStatic);
        var voters = string.Join(',', Controllers.Select(node => $"{node.Id}@{node.ControllerAddress}:{Uuid.Random()}"));
        foreach (var node in All)
        {
            var quorum = node.IsController ? $"--initial-controllers {voters}" : "--no-initial-controllers";
            await CliCluster.SucceedAsync($"storage format --cluster-id={ClusterId} {(isStatic ? "" : quorum)} -c", node.Properties);
        }
        await StartAsync(All);
    }

    /// <summary>Calls the cluster with a new client, because brokers may have moved since the last call.</summary>
    public async Task<T> AdminAsync<T>(Func<AdminClient, Task<T>> call)
    {
        await using var admin = new AdminClient(new ClientOptions { BootstrapServers = Servers });
        return await call(admin);
    }

    /// <summary>Creates a topic with one partition on the given brokers.</summary>
    public Task CreateTopicAsync(string topic, params int[] replicas) => AdminAsync(admin => admin.CreateTopicsAsync(
        [new NewTopic(topic) { ReplicaAssignments = new Dictionary<int, IReadOnlyList<int>> { [0] = replicas } }]).ThrowIfAnyFailed());

    public async Task ProduceAsync(string topic, params string[] values)
    {
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = Servers, LingerMs = 0 });
        foreach (var value in values)
            await producer.SendAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes(value)));
    }

    public Task<QuorumDescription> QuorumAsync() => AdminAsync(admin => admin.DescribeQuorumAsync());

    public Task UntilObserverAsync(TestNode node) => Eventually.TrueAsync(async () =>
    {
        var quorum = await QuorumAsync();
        return quorum.Observers.Any(observer => observer.Id == node.Id && observer.LogEndOffset >= quorum.HighWatermark);
    });

    public Task UntilInSyncAsync(string topic, int replicas) => Eventually.TrueAsync(async () =>
        (await AdminAsync(admin => admin.DescribeTopicsAsync([topic])))[0].Partitions is [var partition] && partition.InSyncReplicas.Count == replicas);

    public async ValueTask DisposeAsync()
    {
        await StopAsync(All);
        _folder.Delete(recursive: true);
    }
}
