using Microsoft.AspNetCore.Builder;
using Microsoft.Playwright;
using Platform.Client.Network;
using Platform.Client.Observability;
using Platform.Client.Producing;
using Platform.Dashboard.Hosting;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>Brokers and the dashboard in this process, and a person in front of a browser.</summary>
[Collection(PlatformCollection.Name), Requires(Need.Browser)]
public abstract class PlatformPage(Chromium chromium) : IAsyncLifetime
{
    protected static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    private readonly PrometheusExporter _metrics = new();
    private WebApplication _app = null!;
    private KafkaCluster _cluster = null!;

    protected IPage Page { get; private set; } = null!;

    protected AdminClient Admin { get; private set; } = null!;

    /// <summary>The brokers.</summary>
    private protected TestCluster Nodes { get; private set; } = null!;

    protected string BootstrapServers => Nodes.BootstrapServers;

    /// <summary>How many brokers run.</summary>
    protected virtual int Brokers => 1;

    /// <summary>Settings of the brokers.</summary>
    protected virtual Dictionary<string, string> Settings => [];

    public async Task InitializeAsync()
    {
        Nodes = await TestCluster.StartAsync([.. Enumerable.Range(1, Brokers).Select(id => id == 1 ? "broker,controller" : "broker")], Settings,
            metrics: _metrics);
        _cluster = new KafkaCluster(new ClientOptions { BootstrapServers = BootstrapServers });
        Admin = new AdminClient(_cluster);
        _app = DashboardHost.Build(await OptionsAsync(new DashboardOptions { BootstrapServers = BootstrapServers, DashboardPort = 0 }));
        await _app.StartAsync();
        Page = await chromium.NewPageAsync(DashboardHost.AddressOf(_app));
    }

    public virtual async Task DisposeAsync()
    {
        await Page.Context.DisposeAsync();
        await _app.DisposeAsync();
        await _cluster.DisposeAsync();
        await Nodes.DisposeAsync();
        _metrics.Dispose();
    }

    /// <summary>What the dashboard is told besides.</summary>
    protected virtual Task<DashboardOptions> OptionsAsync(DashboardOptions options) => Task.FromResult(options);

    /// <summary>A topic with as many messages.</summary>
    protected async Task WithTopicAsync(string name, int messages, int partitions = 1)
    {
        await Admin.CreateTopicsAsync([new NewTopic(name, partitions, 1)]).ThrowIfAnyFailed();
        await using var producer = new KafkaProducer(new ProducerOptions { BootstrapServers = BootstrapServers });
        for (var i = 0; i < messages; i++)
            await producer.SendAsync(new ProducerRecord(name, "a message"u8.ToArray()) { Partition = i % partitions });
    }

    /// <summary>The button of this name, in a dialog when one is open.</summary>
    protected ILocator Button(string name) => Page.GetByRole(AriaRole.Button, new() { Name = name, Exact = true });

    protected ILocator InDialog(string name) => Page.GetByRole(AriaRole.Dialog).GetByRole(AriaRole.Button, new() { Name = name, Exact = true });
}
