using Microsoft.AspNetCore.Builder;
using Platform.Api.Hosting;
using Platform.Client.Producing;
using Platform.Protocol.Records;

namespace Platform.Api.Tests.EndToEnd;

/// <summary>A broker with two REST proxies, as behind a load balancer.</summary>
public sealed class TwoProxiesFixture : ClusterFixture
{
    private WebApplication? _other;

    public HttpClient Other { get; private set; } = new();

    protected override IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string>
    {
        ["group.initial.rebalance.delay.ms"] = "0",
    };

    protected override ApiOptions Configure(ApiOptions options) => options with { WebhookTargets = WebhookTargets.None };

    public override async Task InitializeAsync()
    {
        await base.InitializeAsync();
        (_other, Other) = await StartProxyAsync(options => options);
    }

    public override async Task DisposeAsync()
    {
        Other.Dispose();
        await _other!.DisposeAsync();
        await base.DisposeAsync();
    }

    /// <summary>Starts a further proxy, which the caller disposes.</summary>
    public async Task<(WebApplication App, HttpClient Client)> StartProxyAsync(Func<ApiOptions, ApiOptions> configure)
    {
        var app = CheckedApi.Build(configure(new ApiOptions { BootstrapServers = BootstrapServers, RegistryPort = 0, RestPort = 0 }));
        await app.StartAsync();
        await ApiHost.WhenReadyAsync(app, CancellationToken.None);
        return (app, new HttpClient { BaseAddress = app.Addresses().Rest });
    }

    public string RecordsOf(string topic) => $"{Cluster}/topics/{topic}/records";

    /// <summary>Produces the numbers as JSON, each to the partition that is its remainder.</summary>
    public async Task ProduceAsync(string topic, IEnumerable<int> numbers, int partitions = 1)
    {
        await using var producer = Nodes.Producer();
        await Task.WhenAll(numbers.Select(number => producer.SendAsync(
            new ProducerRecord(topic, Encoding.UTF8.GetBytes($"{number}"), Encoding.UTF8.GetBytes($"k{number % 2}"))
            {
                Partition = number % partitions,
                Headers = new RecordHeader[] { new("third", Encoding.UTF8.GetBytes($"{number % 3}")) },
            }).AsTask()));
    }

    /// <summary>The data of all values of a topic, by partition and offset.</summary>
    public async Task<string[]> ValuesAsync(string topic, string query = "")
    {
        var records = new List<JsonElement>();
        for (var path = $"{RecordsOf(topic)}?wait_ms=0&max_records=10000{query}"; ;)
        {
            var page = await GetAsync(path);
            Assert.True(page.Status == 200, page.Body.Text());
            if (page.Body.GetProperty("data").GetArrayLength() == 0)
                break;
            records.AddRange(page.Body.GetProperty("data").EnumerateArray());
            path = page.Body.GetProperty("metadata").GetProperty("next").GetString()!;
        }
        return [.. records.OrderBy(record => record.GetProperty("partition_id").GetInt32())
            .Select(record => record.GetProperty("value").GetProperty("data").ToString())];
    }

    public async Task RecreateTopicAsync(string topic, int partitions)
    {
        Assert.Equal(204, (await Rest.CallAsync(HttpMethod.Delete, $"{Cluster}/topics/{topic}")).Status);
        await CreateTopicAsync(topic, partitions);
    }
}
