using Platform.Broker.Hosting;
using Platform.Client.Producing;
using Platform.Cluster.Configuration;
using Platform.Storage.FileSystem;

namespace Platform.Connect.Tests.Support;

/// <summary>A broker in this process. The tests of a class share it, and each has its own Connect cluster and topics.</summary>
public class KafkaFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("platform-connect-");
    private BrokerHost? _broker;
    private int _names;

    public string BootstrapServers => AddressOf(listener: 0);

    /// <summary>A client that may do everything.</summary>
    public AdminClient Admin { get; private set; } = null!;

    protected virtual IReadOnlyDictionary<string, string> Security { get; } = new Dictionary<string, string>();

    private ClientOptions Client => new() { BootstrapServers = AddressOf(listener: 1) };

    public virtual async Task InitializeAsync()
    {
        var configs = new Dictionary<string, string>
        {
            ["process.roles"] = "broker,controller",
            ["node.id"] = "1",
            ["log.dirs"] = PathOf("broker"),
            ["listeners"] = "CLIENT://127.0.0.1:0,INTERNAL://127.0.0.1:0,CONTROLLER://127.0.0.1:0",
            ["listener.security.protocol.map"] = "CLIENT:PLAINTEXT,INTERNAL:PLAINTEXT,CONTROLLER:PLAINTEXT",
            ["inter.broker.listener.name"] = "INTERNAL",
            ["controller.listener.names"] = "CONTROLLER",
            ["controller.quorum.voters"] = "1@127.0.0.1:9093",
            ["group.initial.rebalance.delay.ms"] = "0",
            ["group.min.session.timeout.ms"] = "1000",
            ["offsets.topic.num.partitions"] = "1",
            ["transaction.state.log.num.partitions"] = "1",
        };
        var config = BrokerConfig.Parse(overrides: new Config(configs).With(Security).Values);
        StorageFormatter.Format(new PosixFileSystem(), config.Node, Uuid.Random().ToString());
        _broker = await BrokerHost.StartAsync(config, new BrokerHostOptions());
        Admin = new AdminClient(Client);
    }

    public async Task DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _broker!.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    /// <summary>A name that no other test on this broker uses.</summary>
    public string NewName(string prefix) => $"{prefix}-{Interlocked.Increment(ref _names)}";

    public string PathOf(string name) => Path.Combine(_directory.FullName, name);

    /// <summary>The configs of the workers of a new Connect cluster.</summary>
    public Config NewCluster(params (string Name, string Value)[] overrides)
    {
        var group = NewName("cluster");
        return NewStandalone(
            ("group.id", group), ("config.storage.topic", $"{group}-configs"),
            ("offset.storage.topic", $"{group}-offsets"), ("offset.storage.partitions", "3"),
            ("status.storage.topic", $"{group}-status"), ("status.storage.partitions", "1"),
            ("heartbeat.interval.ms", "100")).With(new Config(overrides).Values);
    }

    /// <summary>The configs that all workers in the tests have.</summary>
    public Config NewStandalone(params (string Name, string Value)[] overrides) => new(
    [
        ("bootstrap.servers", BootstrapServers), ("listeners", "http://127.0.0.1:0"), ("plugin.path", Artifacts.DirectoryOf("ConnectPlugins")),
        ("key.converter", "org.apache.kafka.connect.json.JsonConverter"), ("value.converter", "org.apache.kafka.connect.json.JsonConverter"),
        ("offset.flush.interval.ms", "100"), .. overrides,
    ]);

    public async Task ProduceAsync(string topic, params string[] values)
    {
        await using var producer = new KafkaProducer(ProducerOptions.From(Client));
        foreach (var value in values)
            await producer.SendAsync(new ProducerRecord(topic, Encoding.UTF8.GetBytes(value)));
    }

    public Task<List<TextRecord>> ReadAllAsync(string topic) => TextRecord.ReadAllAsync(Client, topic);

    private string AddressOf(int listener) => $"{_broker!.EndPoints[listener].Host}:{_broker.EndPoints[listener].Port}";
}
