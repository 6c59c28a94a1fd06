using System.Text;
using System.Text.RegularExpressions;
using Platform.Client;
using Platform.Client.Consuming;
using Platform.Connect;
using Platform.Connect.Herding;
using Platform.Simulation.Nodes;
using Xunit.Abstractions;

namespace Platform.Simulation.Connect;

/// <summary>Real Connect workers on real brokers, while both crash and a user keeps changing an exactly-once source.</summary>
public sealed partial class ConnectTests(ITestOutputHelper output)
{
    private const string Source = "counter";
    private const int MaxTasks = 3;
    private const int Harms = 20;
    private const int MaxHarmIntervalMs = 3_000;

    [Theory, Seeds(Fixed = 1, Random = 1, RunsFailed = false), Trait("Suite", "Slow")]
    public void Each_record_is_committed_once_and_each_task_ends_up_on_one_worker(ulong seed)
    {
        using var cluster = new NodeCluster(seed);
        cluster.Found();
        var random = SimRandom.Stream(seed, "connect");
        SimConnectWorker[] workers = [.. Enumerable.Range(1, 3).Select(number => new SimConnectWorker(cluster, $"worker-{number}:8083"))];
        var lastNumbers = new Dictionary<string, long>();
        var reader = cluster.NewClient();
        reader.Process.Run(() => _ = CheckOrderAsync(cluster, reader, lastNumbers));
        Configure(cluster, workers);

        for (var harm = 0; harm < Harms; harm++)
        {
            Harm(cluster, workers[random.Next(workers.Length)], random);
            cluster.RunFor(random.Next(MaxHarmIntervalMs));
        }

        cluster.Wire.Heal();
        cluster.RunFor(15_000);
        Configure(cluster, workers);
        cluster.RunUntil(() => IsSettled(workers), 180_000, "each task runs on exactly one worker, and all workers report that");
        var before = new Dictionary<string, long>(lastNumbers);
        cluster.RunUntil(() => lastNumbers.Count == MaxTasks && lastNumbers.All(lane => lane.Value > before.GetValueOrDefault(lane.Key)),
            120_000, "each task commits records");
        output.WriteLine($"{lastNumbers.Values.Sum()} records, {cluster.Scheduler.EventCount} events");
    }

    private static IReadOnlyDictionary<string, string> Counter(int tasks) =>
        new Config(("connector.class", "oracle.CounterSource"), ("topic", NodeCluster.Orders), ("tasks.max", $"{tasks}"), ("count", "1000000")).Values;

    private static void Configure(NodeCluster cluster, SimConnectWorker[] workers)
    {
        cluster.RunUntil(() => workers.All(worker => worker.IsServing), 180_000, "all workers serve requests");
        var request = workers[0].SendAsync(async operations =>
        {
            await operations.PutAsync(Source, Counter(MaxTasks), default);
            await operations.SetTargetAsync(Source, TargetState.Started, default);
        });
        cluster.RunUntil(() => request.IsCompletedSuccessfully && request.Result, 90_000, "a worker accepts the connector");
    }

    private static void Harm(NodeCluster cluster, SimConnectWorker worker, Random random)
    {
        var broker = cluster.Machines[random.Next(cluster.Machines.Count)];
        var tasks = random.Next(1, MaxTasks + 1);
        var target = random.Chance(0.6) ? TargetState.Started : (TargetState)random.Next(3);
        switch (random.Next(8))
        {
            case 0:
                worker.Kill();
                break;
            case 1:
                worker.Stop();
                break;
            case 2:
                // Often longer than the session, so that the worker wakes up with tasks that have moved.
                worker.Pause(random.Next(12_000));
                break;
            case 3:
                broker.Kill();
                cluster.Scheduler.After(random.Next(4_000), broker.Start);
                break;
            case 4 when worker.IsServing:
                worker.SendAsync(operations => operations.PutAsync(Source, Counter(tasks), default));
                break;
            case 5 when worker.IsServing:
                worker.SendAsync(operations => operations.SetTargetAsync(Source, target, default));
                break;
            case 6:
                cluster.Wire.Loss = random.NextDouble() * 0.02;
                break;
            default:
                cluster.Wire.Heal();
                break;
        }
    }

    private static bool IsSettled(SimConnectWorker[] workers) => workers.All(worker => worker.IsServing) && Enumerable.Range(0, MaxTasks).All(number =>
    {
        var task = new WorkItem(Source, number);
        return workers.Where(worker => worker.Worker!.Runners.ContainsKey(task)).ToList() is [var owner]
            && workers.All(worker => worker.Worker!.StatusOf(task) is { State: WorkState.Running } status && status.WorkerId == owner.Id);
    });

    private static async Task CheckOrderAsync(NodeCluster cluster, SimClient client, Dictionary<string, long> lastNumbers)
    {
        var consumer = new KafkaConsumer(client.Consumer("") with { GroupId = null });
        consumer.Assign([.. NodeCluster.PartitionsOf(NodeCluster.Orders)]);
        while (true)
        {
            try
            {
                foreach (var record in await consumer.PollAsync(TimeSpan.FromSeconds(1)))
                {
                    var count = Count().Match(Encoding.UTF8.GetString(record.Value!.Value.Span));
                    var lane = count.Groups["lane"].Value;
                    var expected = lastNumbers[lane] = lastNumbers.GetValueOrDefault(lane) + 1;
                    if (count.Groups["number"].Value != $"{expected}")
                        cluster.Fail($"[exactly once] offset {record.Offset} of {record.TopicPartition} is {count.Value}, not the number {expected}");
                }
            }
            catch (KafkaException)
            {
                await Task.Delay(TimeSpan.FromMilliseconds(100), client.Process);
            }
        }
    }

    [GeneratedRegex(@"lane=(?<lane>\d+),n=(?<number>\d+)")]
    private static partial Regex Count();
}
