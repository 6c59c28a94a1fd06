using Platform.Broker.Hosting;
using Xunit;

namespace Platform.Testing;

/// <summary>A single-node <see cref="TestCluster"/> for all tests of a class or collection.</summary>
public class BrokerFixture : IAsyncLifetime
{
    public TestCluster Nodes { get; private set; } = null!;

    public BrokerHost Broker => Nodes.Running[1];

    public string BootstrapServers => AddressOf(listener: 0);

    /// <summary>Additional broker configs.</summary>
    protected virtual IReadOnlyDictionary<string, string> Settings { get; } = new Dictionary<string, string>();

    public virtual async Task InitializeAsync() => Nodes = await TestCluster.StartBrokersAsync(1, new(Settings));

    public virtual async Task DisposeAsync() => await Nodes.DisposeAsync();

    protected string AddressOf(int listener) => $"{Broker.EndPoints[listener].Host}:{Broker.EndPoints[listener].Port}";
}
