using System.Net.Sockets;
using Platform.Broker.Hosting;
using Platform.Broker.Quorum;
using Platform.Client.Network;
using Platform.Cluster.Configuration;
using Platform.Cluster.Raft;

namespace Platform.Broker.Tests.Quorum;

/// <summary>Two controllers with one node.id, by a mistake in a copied file of settings. With fixed voters the leader cannot tell
/// them apart, so that the one that is not at the voter's address must find out by itself.</summary>
public sealed class DuplicateNodeTests : IAsyncLifetime
{
    private const string VotersHost = "kafka-1";
    private static readonly TimeSpan Patience = TimeSpan.FromSeconds(60);
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("platform-duplicate-");
    private TestCluster _cluster = null!;

    private HostAndPort Controller => _cluster.Controllers.Find(1)!.Value;

    public async Task InitializeAsync() => _cluster = await TestCluster.StartAsync(["broker,controller"]);

    public async Task DisposeAsync()
    {
        await _cluster.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    [Fact]
    public async Task A_second_controller_with_the_id_of_a_live_one_does_not_start()
    {
        var error = await Assert.ThrowsAsync<BrokerStartException>(
            () => StartSecondAsync((_, cancellation) => ConnectAsync(Controller, cancellation)));

        Assert.Contains("node.id 1 is already in use", error.Message, StringComparison.Ordinal);
        Assert.Contains($"{VotersHost}:9093", error.Message, StringComparison.Ordinal);
        Assert.Contains("Set node.id to this process's own entry", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task One_that_took_the_place_of_a_controller_that_was_down_stops_when_that_one_is_back()
    {
        var isBack = false;
        await using var second = await StartSecondAsync((_, cancellation) => Volatile.Read(ref isBack)
            ? ConnectAsync(Controller, cancellation)
            : throw new SocketException((int)SocketError.ConnectionRefused));
        Assert.False(second.Failed.IsCompleted);

        Volatile.Write(ref isBack, true);

        var error = await Assert.ThrowsAsync<BrokerStartException>(() => second.Failed.WaitAsync(Patience));
        Assert.Contains("node.id 1 is already in use", error.Message, StringComparison.Ordinal);
    }

    [Fact]
    public async Task A_controller_that_reaches_itself_at_its_address_goes_on()
    {
        var itself = new ReplicaKey(1, _cluster.DirectoryIdOf(1));

        Assert.Null(await Check(itself).WatchAsync(default).WaitAsync(Patience));
    }

    /// <summary>Addresses are given away, in clouds above all: node 2 finds node 1 where it was itself.</summary>
    [Fact]
    public async Task A_node_with_another_id_at_the_address_takes_nobodys_place() =>
        Assert.Null(await Check(new ReplicaKey(2, Uuid.Random())).FindOtherAsync(default).WaitAsync(Patience));

    private DuplicateNodeCheck Check(ReplicaKey self) => new(
        self, _cluster.Running[1].ClusterId, () => new Voter(self, Controller.Host, Controller.Port), new ClientOptions());

    private Task<BrokerHost> StartSecondAsync(Func<BrokerEndpoint, CancellationToken, Task<IBrokerTransport>> connect) =>
        BrokerHost.StartAsync(BrokerConfig.Parse(overrides: new Dictionary<string, string>
        {
            ["process.roles"] = "controller",
            ["node.id"] = "1",
            ["platform.cluster.id"] = _cluster.Running[1].ClusterId,
            ["log.dirs"] = _directory.FullName,
            ["listeners"] = "CONTROLLER://127.0.0.1:0",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = $"1@{VotersHost}:9093",
        }), new BrokerHostOptions { Connect = connect }).WaitAsync(Patience);

    private static async Task<IBrokerTransport> ConnectAsync(HostAndPort address, CancellationToken cancellation)
    {
        var client = new TcpClient();
        await client.ConnectAsync(address.Host, address.Port, cancellation);
        return new Wire(client);
    }

    private sealed class Wire(TcpClient client) : IBrokerTransport
    {
        public ValueTask<int> ReceiveAsync(Memory<byte> buffer) => client.GetStream().ReadAsync(buffer);

        public ValueTask SendAsync(ReadOnlyMemory<byte> bytes) => client.GetStream().WriteAsync(bytes);

        public void Dispose() => client.Dispose();
    }
}
