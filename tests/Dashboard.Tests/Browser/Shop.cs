using System.Globalization;
using Microsoft.AspNetCore.Builder;
using Platform.Api;
using Platform.Api.Hosting;
using Platform.Client.Metadata;
using Platform.Client.Producing;
using Platform.Dashboard.Hosting;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>A cluster as operators know it: Avro orders with a schema of two versions, groups that are behind, and one broker that holds it all.</summary>
public sealed class Shop : IAsyncLifetime
{
    public const int Orders = 20;

    private const string First = """{"type":"record","name":"Order","fields":[{"name":"id","type":"string"}]}""";
    private const string Second = """{"type":"record","name":"Order","fields":[{"name":"id","type":"string"},{"name":"note","type":"string","default":""}]}""";

    private TestCluster _nodes = null!;
    private WebApplication _api = null!;
    private WebApplication _app = null!;

    /// <summary>Where the dashboard is.</summary>
    public Uri Address => DashboardHost.AddressOf(_app);

    internal AdminClient Admin { get; private set; } = null!;

    /// <summary>When an order was written: one each minute.</summary>
    internal static DateTimeOffset TimeOf(int order) => new DateTimeOffset(2026, 1, 5, 12, 0, 30, TimeSpan.Zero).AddMinutes(order);

    public async Task InitializeAsync()
    {
        _nodes = await TestCluster.StartAsync(["broker,controller", "broker"], new() { ["platform.http.listener"] = $"127.0.0.{{id}}:{Ports.Free()}" });
        Admin = _nodes.Admin();
        _api = ApiHost.Build(new ApiOptions { BootstrapServers = _nodes.BootstrapServers, RegistryPort = 0, RestPort = 0 });
        await _api.StartAsync();
        await Admin.CreateTopicsAsync([new NewTopic("orders")
        {
            ReplicaAssignments = Enumerable.Range(0, 4).ToDictionary(partition => partition, IReadOnlyList<int> (_) => [1]),
            Configs = new Dictionary<string, string?> { ["retention.ms"] = "-1" },
        }]).ThrowIfAnyFailed();
        await WriteAsync(await SchemasAsync());
        foreach (var group in new[] { "billing", "reports" })
            await Admin.AlterGroupOffsetsAsync(group, new Dictionary<TopicPartition, OffsetAndMetadata> { [new("orders", 0)] = new(5) }).ThrowIfAnyFailed();
        _app = DashboardHost.Build(new DashboardOptions
        {
            BootstrapServers = _nodes.BootstrapServers,
            DashboardPort = 0,
            SchemaRegistry = () => _api.Addresses().Registry,
        });
        await _app.StartAsync();
    }

    public async Task DisposeAsync()
    {
        await _app.DisposeAsync();
        await _api.DisposeAsync();
        await Admin.DisposeAsync();
        await _nodes.DisposeAsync();
    }

    private async Task<int> SchemasAsync()
    {
        using var registry = new SchemaRegistryClient(new SchemaRegistryOptions(() => _api.Addresses().Registry));
        var first = await registry.RegisterAsync("orders-value", new SchemaDraft(First, "AVRO", []));
        await registry.RegisterAsync("orders-value", new SchemaDraft(Second, "AVRO", []));
        return first;
    }

    private async Task WriteAsync(int schema)
    {
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = _nodes.BootstrapServers });
        for (var order = 0; order < Orders; order++)
        {
            var id = Encoding.UTF8.GetBytes(string.Create(CultureInfo.InvariantCulture, $"order-{order:00}"));
            // Avro has a text's length before it, as a signed number of which the lowest bit is the sign.
            byte[] value = [0, 0, 0, 0, (byte)schema, (byte)(2 * id.Length), .. id];
            await producer.SendAsync(new ProducerRecord("orders", value, Encoding.UTF8.GetBytes($"customer-{order:00}"))
            {
                Partition = 0,
                Timestamp = TimeOf(order).ToUnixTimeMilliseconds(),
            });
        }
    }
}
