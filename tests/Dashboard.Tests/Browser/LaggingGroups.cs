using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.DependencyInjection;
using Platform.Client.Consuming;
using Platform.Client.Consuming.Assignors;
using Platform.Client.Metadata;
using Platform.Client.Observability;
using Platform.Client.Producing;
using Platform.Dashboard.Hosting;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>One cluster on which groups lag, each for another reason, and a dashboard beside it. What takes a minute to show is made first; then
/// the dashboard's clock goes a minute forward.</summary>
public sealed class LaggingGroups : IAsyncLifetime
{
    /// <summary>How long each cause lasts at least: longer than all tests of these groups take on a busy machine.</summary>
    private const int LifetimeMs = 900_000;

    private readonly List<IAsyncDisposable> _going = [];
    private readonly HastyClock _clock = new();
    private readonly PrometheusExporter _metrics = new();
    private TestCluster _nodes = null!;
    private AdminClient _admin = null!;
    private WebApplication _app = null!;

    /// <summary>Where the dashboard is.</summary>
    public Uri Address => DashboardHost.AddressOf(_app);

    /// <summary>Where the brokers are.</summary>
    public string BootstrapServers => _nodes.BootstrapServers;

    public async Task InitializeAsync()
    {
        _nodes = await TestCluster.StartAsync(
            ["broker,controller"],
            new() { ["platform.http.listener"] = $"127.0.0.1:{Ports.Free()}", ["quota.window.num"] = "2" },
            metrics: _metrics);
        _admin = _nodes.Admin();
        _app = DashboardHost.Build(new DashboardOptions { BootstrapServers = _nodes.BootstrapServers, DashboardPort = 0, TimeProvider = _clock });
        await _app.StartAsync();
        await Task.WhenAll(
            GoAsync("stalled", new([0], [0]) { Backlog = 10 }),
            GoAsync("stuck", new([0, 5], [0, 5]) { Backlog = 10 }),
            HoldBackAsync("waiting", "payments-7"),
            RebalanceAsync("restless"));
        await WhenSeenAsync("stalled", "stuck", "waiting", "restless");
        _clock.Ahead = TimeSpan.FromSeconds(61);
        await _admin.AlterClientQuotasAsync(
            new Dictionary<string, string?> { ["client-id"] = "throttled-reader" }, new Dictionary<string, double?> { ["consumer_byte_rate"] = 1_000 });
        await Task.WhenAll(
            LeaveAsync("nobody"),
            ExpireAsync("expired"),
            PollLateAsync("late"),
            GoAsync("throttled", new([1], [0]) { Bytes = 1_000 }),
            GoAsync("left-out", new([1, 1], [1, 1]) { Assignor = new OnlyTheFirst() }),
            GoAsync("hot-key", new([20, 1, 1], [2, 1, 1])),
            GoAsync("one-slow", new([10, 10], [1, 9]) { Members = 2 }),
            GoAsync("too-few", new([10, 10], [5, 5])),
            GoAsync("at-the-limit", new([10], [5])),
            GoAsync("catching-up", new([0], [2]) { Backlog = 20 * LifetimeMs / 1_000 }),
            GoAsync("well", new([2], [2]) { Backlog = 5 }));
    }

    public async Task DisposeAsync()
    {
        await Task.WhenAll(_going.Select(one => one.DisposeAsync().AsTask()));
        await _app.DisposeAsync();
        await _admin.DisposeAsync();
        await _nodes.DisposeAsync();
        _metrics.Dispose();
    }

    private async Task<Traffic> GoAsync(string name, Pace pace)
    {
        var traffic = await Traffic.StartAsync(_admin, _nodes.BootstrapServers, name, pace);
        lock (_going)
            _going.Add(traffic);
        return traffic;
    }

    private async Task LeaveAsync(string name, int backlog = 10)
    {
        var pace = new Pace([0], [0]) { Backlog = backlog };
        await using (await Traffic.StartAsync(_admin, _nodes.BootstrapServers, name, pace))
            return;
    }

    private async Task ExpireAsync(string name)
    {
        await GoAsync(name, new([1], [0]) { Backlog = 50 });
        await _admin.DeleteRecordsAsync(new Dictionary<TopicPartition, long> { [new(name, 0)] = 40 });
    }

    private async Task HoldBackAsync(string name, string transaction)
    {
        await GoAsync(name, new([0], [0]) { Isolation = IsolationLevel.ReadCommitted });
        var producer = new KafkaProducer(new ProducerOptions
        {
            BootstrapServers = _nodes.BootstrapServers,
            TransactionalId = transaction,
            TransactionTimeoutMs = LifetimeMs,
        });
        lock (_going)
            _going.Add(producer);
        await producer.InitTransactionsAsync();
        producer.BeginTransaction();
        await producer.SendAsync(new ProducerRecord(name, "held back"u8.ToArray()) { Partition = 0 });
    }

    // The first consumer is busy with something and does not come back to the group, as it should when another one joins.
    private async Task RebalanceAsync(string name)
    {
        await LeaveAsync(name);
        KafkaConsumer[] both = [Consumer(name), Consumer(name)];
        lock (_going)
            _going.AddRange(both);
        await JoinAsync(both[0]);
        while ((await _admin.DescribeGroupAsync(name)).State == "Stable")
            await both[1].PollAsync(TimeSpan.FromMilliseconds(100));
    }

    /// <summary>Makes a group whose only consumer restarts again and again. That is forgotten after some minutes, so a test asks for it.</summary>
    public async Task FlapAsync(string name)
    {
        // With a backlog that the consumer never passes, the first cause would be a poison record.
        await LeaveAsync(name, backlog: 0);
        for (var restart = 0; restart < 3; restart++)
        {
            await using var consumer = Consumer(name);
            await JoinAsync(consumer);
        }
    }

    private async Task PollLateAsync(string name)
    {
        await LeaveAsync(name);
        var consumer = Consumer(name, maxPollIntervalMs: 1_000);
        lock (_going)
            _going.Add(consumer);
        await JoinAsync(consumer);
    }

    private static async Task JoinAsync(KafkaConsumer consumer)
    {
        while (consumer.Assignment.Count == 0)
            await consumer.PollAsync(TimeSpan.FromMilliseconds(100));
    }

    private KafkaConsumer Consumer(string name, int maxPollIntervalMs = LifetimeMs)
    {
        var consumer = new KafkaConsumer(new ConsumerOptions
        {
            BootstrapServers = _nodes.BootstrapServers,
            GroupId = name,
            ClientId = $"{name}-reader",
            MaxPollIntervalMs = maxPollIntervalMs,
        });
        consumer.Subscribe([name]);
        return consumer;
    }

    private async Task WhenSeenAsync(params string[] groups)
    {
        var monitor = _app.Services.GetRequiredService<ClusterMonitor>();
        var seen = new TaskCompletionSource(TaskCreationOptions.RunContinuationsAsynchronously);
        using var rounds = monitor.OnRound(() =>
        {
            if (groups.All(name => monitor.Current.Snapshot?.Group(name) is { Members.Count: > 0, TotalLag: > 0 }))
                seen.TrySetResult();
        });
        await seen.Task.WaitAsync(TimeSpan.FromSeconds(60));
    }

    /// <summary>Gives out the first partition of each topic and forgets the others.</summary>
    private sealed class OnlyTheFirst : IPartitionAssignor
    {
        public string Name => "only-the-first";

        public bool IsCooperative => false;

        public IReadOnlyDictionary<string, IReadOnlyList<TopicPartition>> Assign(
            IReadOnlyDictionary<string, int> partitionCounts, IReadOnlyList<AssignorMember> members) => members.ToDictionary(
            member => member.MemberId, IReadOnlyList<TopicPartition> (_) => [.. partitionCounts.Keys.Select(topic => new TopicPartition(topic, 0))]);
    }
}
