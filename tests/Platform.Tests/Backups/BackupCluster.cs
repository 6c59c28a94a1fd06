using System.Text;
using Microsoft.AspNetCore.Builder;
using Microsoft.Extensions.Logging;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Protocol;
using Platform.Serialization.Registry;

namespace Platform.Tests.Backups;

/// <summary>Brokers with an authorizer in this process. Disposing the cluster deletes its data.</summary>
public sealed class BackupCluster : IAsyncDisposable
{
    private static readonly TimeSpan Limit = TimeSpan.FromSeconds(60);

    private TestCluster _nodes = null!;
    private WebApplication? _api;

    public AdminClient Admin { get; private set; } = null!;

    public string Servers => _nodes.Running[1].BootstrapServers;

    public Uri RegistryUrl => _api!.Addresses().Registry;

    public ClientOptions Client => new() { BootstrapServers = Servers };

    /// <param name="brokers">The number of nodes.</param>
    /// <param name="configs">Broker configs, as NAME=VALUE.</param>
    public static async Task<BackupCluster> StartAsync(int brokers = 1, params string[] configs)
    {
        var settings = new Dictionary<string, string>
        {
            ["authorizer.class.name"] = "org.apache.kafka.metadata.authorizer.StandardAuthorizer",
            ["super.users"] = "User:ANONYMOUS",
            ["offsets.topic.num.partitions"] = "1",
            ["transaction.state.log.num.partitions"] = "1",
            ["share.coordinator.state.topic.num.partitions"] = "1",
        };
        foreach (var config in configs.Select(config => config.Split('=', 2)))
            settings[config[0]] = config[1];
        var cluster = new BackupCluster { _nodes = await TestCluster.StartBrokersAsync(brokers, settings) };
        cluster.Admin = new AdminClient(cluster.Client);
        await Eventually.EqualAsync(brokers, async () => (await cluster.Admin.DescribeClusterAsync()).Brokers.Count);
        return cluster;
    }

    public static ProducerRecord Record(string topic, int partition, string? value, string? key = null, long? timestamp = null) =>
        new(topic, value is null ? null : Encoding.UTF8.GetBytes(value), key is null ? null : Encoding.UTF8.GetBytes(key))
        {
            Partition = partition,
            Timestamp = timestamp,
        };

    public async Task<SchemaRegistryClient> StartRegistryAsync()
    {
        _api = ApiHost.Build(new ApiOptions { BootstrapServers = Servers, RegistryPort = 0, RestPort = 0, ConfigureLogging = log => log.ClearProviders() });
        await _api.StartAsync();
        await ApiHost.WhenReadyAsync(_api, default);
        return new SchemaRegistryClient(new SchemaRegistryOptions(RegistryUrl.ToString()));
    }

    public async Task StopRegistryAsync()
    {
        if (_api is null)
            return;
        await _api.StopAsync();
        await _api.DisposeAsync();
        _api = null;
    }

    /// <param name="name">The name.</param>
    /// <param name="partitions">The number of partitions.</param>
    /// <param name="configs">Topic configs, as NAME=VALUE.</param>
    public async Task CreateTopicAsync(string name, int partitions = 1, params string[] configs)
    {
        var values = configs.Select(config => config.Split('=', 2)).ToDictionary(config => config[0], string? (config) => config[1]);
        await Admin.CreateTopicsAsync([new NewTopic(name, partitions, (short)_nodes.Running.Count) { Configs = values }]).ThrowIfAnyFailed();
    }

    /// <summary>Shuts down the node with the highest id.</summary>
    public Task StopNodeAsync() => _nodes.StopAsync(_nodes.Running.Keys.Max());

    public KafkaProducer Producer(string? transactionalId = null) => new(ProducerOptions.From(Client) with { TransactionalId = transactionalId, LingerMs = 0 });

    /// <summary>Sends each record in a batch of its own.</summary>
    public async Task SendAsync(params ProducerRecord[] records)
    {
        await using var producer = Producer();
        foreach (var record in records)
            await producer.SendAsync(record);
    }

    public async Task<List<long>> OffsetsAsync(string topic, OffsetSpec spec)
    {
        var partitions = (await Admin.DescribeTopicAsync(topic)).Partitions.Select(partition => new TopicPartition(topic, partition.Index));
        return [.. (await Admin.ListOffsetsAsync(partitions, spec)).OrderBy(offset => offset.Key).Select(offset => offset.Value.Offset)];
    }

    /// <summary>Reads a topic to its end, in the order of partitions and offsets.</summary>
    public async Task<List<StoredRecord>> ReadAsync(string topic, IsolationLevel isolation = IsolationLevel.ReadUncommitted)
    {
        var ends = (await OffsetsAsync(topic, OffsetSpec.Latest)).Index().ToDictionary(end => new TopicPartition(topic, end.Index), end => end.Item);
        await using var consumer = new KafkaConsumer(
            ConsumerOptions.From(Client) with { AutoOffsetReset = AutoOffsetReset.Earliest, IsolationLevel = isolation, FetchMaxWaitMs = 20 });
        consumer.Assign(ends.Keys);
        using var limit = new CancellationTokenSource(Limit);
        var records = new List<StoredRecord>();
        while (!ends.All(end => consumer.Position(end.Key) >= end.Value))
            records.AddRange((await consumer.PollAsync(TimeSpan.FromMilliseconds(50), limit.Token)).Select(StoredRecord.Of));
        return [.. records.OrderBy(record => (record.Partition, record.Offset))];
    }

    /// <summary>The records of a topic as OFFSET:VALUE, separated by spaces.</summary>
    public async Task<string> ValuesAsync(string topic) => string.Join(' ', (await ReadAsync(topic)).Select(record => $"{record.Offset}:{record.Value}"));

    public async Task<bool> HasTopicAsync(string topic) => (await Admin.ListTopicsAsync()).Any(other => other.Name == topic);

    public async Task<string> OwnConfigsAsync(string topic) => string.Join(' ', (await Admin.DescribeConfigsAsync([ConfigResource.Topic(topic)]))[0].Entries
        .Where(entry => entry.Source == Platform.Client.Admin.ConfigSource.DynamicTopic).Select(entry => $"{entry.Name}={entry.Value}").Order());

    public async ValueTask DisposeAsync()
    {
        await StopRegistryAsync();
        await Admin.DisposeAsync();
        await _nodes.DisposeAsync();
    }
}

/// <summary>Everything that a consumer sees of a record.</summary>
public sealed record StoredRecord(int Partition, long Offset, long Timestamp, TimestampType TimestampType, string? Key, string? Value, string Headers)
{
    public static StoredRecord Of(ConsumeResult record) => new(
        record.TopicPartition.Partition, record.Offset, record.Timestamp, record.TimestampType, Text(record.Key), Text(record.Value),
        string.Join(',', record.Headers.ToArray().Select(header => $"{header.Key}={Text(header.Value)}")));

    private static string? Text(ReadOnlyMemory<byte>? bytes) => bytes is { } present ? Encoding.UTF8.GetString(present.Span) : null;
}
