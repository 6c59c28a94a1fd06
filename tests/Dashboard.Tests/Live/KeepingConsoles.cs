using Microsoft.Extensions.Logging.Abstractions;
using Platform.Client.Network;

namespace Platform.Dashboard.Tests.Live;

/// <summary>Consoles that keep what they know in a topic of a real broker.</summary>
public abstract class KeepingConsoles : IAsyncLifetime
{
    private readonly List<ConsoleTopic> _consoles = [];
    private TestCluster _broker = null!;
    private KafkaCluster _cluster = null!;

    protected DashboardOptions Options =>
        new() { BootstrapServers = _broker.BootstrapServers, ConsoleTopic = "_console", ClusterName = "shop" };

    protected AdminClient Admin => new(_cluster);

    protected virtual Dictionary<string, string> BrokerSettings => [];

    public async Task InitializeAsync()
    {
        _broker = await TestCluster.StartAsync(["broker,controller"], BrokerSettings);
        _cluster = new KafkaCluster(new ClientOptions { BootstrapServers = _broker.BootstrapServers });
    }

    public async Task DisposeAsync()
    {
        foreach (var console in _consoles)
            await console.StopAsync(CancellationToken.None);
        await _cluster.DisposeAsync();
        await _broker.DisposeAsync();
    }

    protected Task StopBrokerAsync() => _broker.StopAsync(1);

    protected Task StartBrokerAsync() => _broker.StartAsync(1);

    /// <summary>Starts another console.</summary>
    /// <param name="prepare">Says what is to be read.</param>
    private protected async Task<ConsoleTopic> OpenTopicAsync(Action<ConsoleTopic>? prepare = null)
    {
        var topic = new ConsoleTopic(Options, new AdminClient(_cluster), NullLogger<ConsoleTopic>.Instance);
        prepare?.Invoke(topic);
        _consoles.Add(topic);
        await topic.StartAsync(CancellationToken.None);
        return topic;
    }
}
