using System.Diagnostics;
using System.Net.Http.Json;
using Xunit.Abstractions;

namespace Platform.Compatibility;

/// <summary>Three brokers, and two REST proxies behind nginx.</summary>
[Requires(Need.Node, Need.Nginx, Need.Kcat), Trait("Suite", "Long")]
public sealed class QueueCampaignTests(ITestOutputHelper output) : IAsyncLifetime
{
    private static readonly TimeSpan Duration = TimeSpan.FromMinutes(10);
    private static readonly TimeSpan EndpointDownTime = TimeSpan.FromMinutes(5);

    // Includes the workers that were killed.
    private readonly List<TestProcess> _workers = [];
    private ReplicatedRegistry _cluster = null!;
    private NginxProcess _nginx = null!;
    private QueueScenario _scenario = null!;
    private int _produced;
    private int _retries;

    public async Task InitializeAsync()
    {
        _cluster = await ReplicatedRegistry.StartAsync();
        var servers = string.Concat(_cluster.Registries.Select(url => $"server {new Uri(url).Host}:8082 max_fails=0; "));
        _nginx = await NginxProcess.StartAsync($"upstream rest {{ {servers}}}", "location / { proxy_pass http://rest; }");
        _scenario = new QueueScenario(_cluster.BootstrapServers, _nginx.Url);
    }

    public async Task DisposeAsync()
    {
        foreach (var worker in _workers)
            await worker.DisposeAsync();
        _scenario.Dispose();
        await _nginx.DisposeAsync();
        await _cluster.DisposeAsync();
    }

    [Fact]
    public async Task A_record_that_always_fails_does_not_delay_100_000_others()
    {
        await _scenario.CreateTopicAsync(partitions: 1);
        await _scenario.ProduceAsync(Enumerable.Range(0, 100_001));
        await _scenario.CallAsync(HttpMethod.Put, "work", new { topic_name = QueueScenario.Topic, max_attempts = 1_000 });

        _workers.AddRange(_scenario.StartWorker("work"), _scenario.StartWorker("work"));

        await _scenario.UntilDrainedAsync("work", delayed: 1);
        await Task.WhenAll(_workers.Select(worker => worker.KillAsync()));
        Assert.Equal(Enumerable.Range(1, 100_000), QueueScenario.HandledBy(_workers).Order());
    }

    [Fact]
    public async Task A_backlog_on_12_partitions_is_polled_in_turn_and_in_order_while_proxies_and_brokers_crash()
    {
        const int partitions = 12, records = 240_000;
        await _scenario.CreateTopicAsync(partitions);
        // A batch stays small, so that a turn is short next to a partition's backlog.
        foreach (var numbers in Enumerable.Range(0, records).Chunk(1_000))
            await _scenario.ProduceAsync(numbers);
        var received = new List<(int Partition, long Offset)>();

        var polling = PollAsync(received, records);
        for (var round = 0; round < 3; round++)
        {
            await Eventually.TrueAsync(() => polling.IsCompleted || received.Count > (round + 1) * records / 4);
            await _cluster.CrashAndRestartRegistryAsync(_cluster.Registries[round % 2]);
            await _cluster.CrashAndRestartBrokerAsync(round + 1);
        }
        await polling;

        Assert.Equal(partitions, received.Take(records / partitions / 2).DistinctBy(record => record.Partition).Count());
        Assert.All(received.GroupBy(record => record.Partition, record => record.Offset),
            offsets => Assert.Equal(offsets.Select((_, index) => (long)index), offsets));
    }

    [Fact]
    public async Task Kills_duplicate_no_retried_record_and_lose_no_message_of_a_queue_or_webhook()
    {
        var secret = QueueScenario.NewSecret();
        await _scenario.CreateTopicAsync(partitions: 6);
        await _scenario.CallAsync(HttpMethod.Put, "work", new { topic_name = QueueScenario.Topic });
        await _scenario.CallAsync(HttpMethod.Put, "hook", new { topic_name = QueueScenario.Topic, max_attempts = 1 });
        await _scenario.PutWebhookAsync("hook", secret);
        _workers.AddRange(Enumerable.Range(0, 3).Select(_ => _scenario.StartWorker("work")));

        var kills = KillAsync(new Random(56));
        var producers = Task.WhenAll(Enumerable.Range(0, 4).Select(_ => ProduceUntilAsync(kills)));
        await Task.WhenAny(producers, Task.Delay(EndpointDownTime));
        await using var endpoint = _scenario.StartEndpoint(secret);
        await producers;
        output.WriteLine($"{await kills} kills, {_produced} records, {_retries} retries");

        await _scenario.UntilDrainedAsync("work");
        await _scenario.UntilDrainedAsync("hook");
        await Task.WhenAll(_workers.Append(endpoint).Select(process => process.KillAsync()));
        var handled = QueueScenario.HandledBy(_workers);
        var pushed = QueueScenario.HandledBy(endpoint);
        var dead = await _scenario.DeadLettersAsync("work");
        output.WriteLine($"{handled.Count} handled, {dead.Count} dead letters, {pushed.Count} pushed");
        var all = Enumerable.Range(0, _produced);
        Assert.Equal(all, (await StoredAsync()).Order());
        Assert.Equal(all, handled.Union(dead).Order());
        Assert.Equal(all, pushed.Distinct().Order());
        Assert.All(_workers, worker => Assert.Empty(worker.Errors.Text));
    }

    private async Task PollAsync(List<(int Partition, long Offset)> received, int records)
    {
        string? position = null;
        while (received.Count < records)
        {
            await Eventually.TrueAsync(async () =>
            {
                var path = $"/v3/topics/{QueueScenario.Topic}/records";
                using var polled = await _scenario.Http.PostAsJsonAsync($"{path}:poll", new { group = "g", max_records = 100, position });
                if ((int)polled.StatusCode >= 500)
                    return false;
                var page = await polled.EnsureSuccessStatusCode().Content.ReadFromJsonAsync<JsonElement>();
                position = page.GetProperty("position").GetString();
                received.AddRange(page.GetProperty("data").EnumerateArray()
                    .Select(record => (record.GetProperty("partition_id").GetInt32(), record.GetProperty("offset").GetInt64())));
                using var committed = await _scenario.Http.PostAsJsonAsync($"{path}:commit", new { group = "g", position });
                return page.GetProperty("data").GetArrayLength() > 0;
            });
        }
    }

    private async Task<int> KillAsync(Random random)
    {
        var kills = 0;
        for (var clock = Stopwatch.StartNew(); clock.Elapsed < Duration; kills += 3)
        {
            await Task.Delay(random.Next(4_000, 12_000));
            await _cluster.CrashAndRestartRegistryAsync(_cluster.Registries[random.Next(2)]);
            await _workers[^3].KillAsync();
            _workers.Add(_scenario.StartWorker("work"));
            await Task.Delay(random.Next(0, 8_000));
            await _cluster.CrashAndRestartBrokerAsync(random.Next(1, 4));
        }
        return kills;
    }

    private async Task ProduceUntilAsync(Task end)
    {
        while (!end.IsCompleted)
        {
            var number = Interlocked.Increment(ref _produced) - 1;
            await Eventually.TrueAsync(() => TryProduceAsync(number));
            await Task.Delay(50);
        }
    }

    private async Task<bool> TryProduceAsync(int number)
    {
        using var request = new HttpRequestMessage(HttpMethod.Post, $"/v3/topics/{QueueScenario.Topic}/records");
        request.Headers.Add("Idempotency-Key", $"{number}");
        request.Content = JsonContent.Create(new { value = new { type = "STRING", data = $"{number}" } });
        using var response = await _scenario.Http.SendAsync(request);
        if (response.IsSuccessStatusCode)
            return true;
        Assert.True((int)response.StatusCode >= 500, await response.Content.ReadAsStringAsync());
        Interlocked.Increment(ref _retries);
        return false;
    }

    private async Task<IEnumerable<int>> StoredAsync()
    {
        var lines = await ClientScript.KcatAsync(null, "-b", _cluster.BootstrapServers, "-Ceq", "-t", QueueScenario.Topic);
        return lines.Split('\n', StringSplitOptions.RemoveEmptyEntries).Select(int.Parse);
    }
}
