using System.CommandLine;
using Platform.Client;
using Platform.Client.Admin;
using Platform.Client.Consuming;
using Platform.Client.Producing;
using Platform.Cluster.Configuration;
using Platform.Commands;
using Platform.Hosting;

namespace Platform.Tests.Cli;

/// <summary>Short tests share one cluster. A class of slow tests takes its own as a class fixture.</summary>
[CollectionDefinition(nameof(CliCluster))]
public sealed class CliCollection : ICollectionFixture<CliCluster>;

/// <summary>`platform dev` in this process, and a current profile that points to it.</summary>
public sealed class CliCluster : CliFolder, IAsyncLifetime
{
    public const string ConfigHome = "XDG_CONFIG_HOME";

    private static readonly RootCommand Root = CommandLine.Create();

    private DevHost _host = null!;

    public AdminClient Admin { get; private set; } = null!;

    public string Servers => _host.BootstrapServers;

    public string Registry => _host.Api.Registry.ToString();

    public string RestProxy => _host.Api.Rest.ToString().TrimEnd('/');

    public Uri Connect => _host.Connect;

    private ClientOptions Client => new() { BootstrapServers = Servers };

    public async Task InitializeAsync()
    {
        var ports = new Dictionary<string, string> { ["registry.port"] = "0", ["rest.port"] = "0", ["dashboard.port"] = "0" };
        var options = new DevOptions(Path.Combine(Folder, "data"), 1, 0, ProcessConfig.Parse(HttpConfigs.Group, "", ports)) { ConnectPort = 0, SqlPort = 0 };
        _host = await DevHost.StartAsync(options, default);
        Admin = new AdminClient(Client);
        await SucceedAsync($"profiles set test -b {Servers} --schema-registry {Registry} --connect {Connect}",
            "--rest-proxy", RestProxy);
        await SucceedAsync("profiles use test");
    }

    public async Task DisposeAsync()
    {
        await Admin.DisposeAsync();
        await _host.DisposeAsync();
    }

    /// <summary>Runs the words of <paramref name="command"/>, followed by arguments that may contain spaces.</summary>
    public static Task<CommandResult> RunAsync(string command, params string[] more) =>
        RunInAsync(CollectionFolder.Path, command, more);

    public static Task<string> SucceedAsync(string command, params string[] more) =>
        SucceedInAsync(CollectionFolder.Path, command, more);

    /// <summary>Runs a command with the profiles of another configuration directory.</summary>
    public static async Task<string> SucceedInAsync(string configHome, string command, params string[] more)
    {
        var result = await RunInAsync(configHome, command, more);
        Assert.True(result.ExitCode == 0, $"{command}: {result.Errors}");
        return result.Output;
    }

    /// <summary>Creates a topic whose records never expire.</summary>
    public async Task<string> TopicAsync(int partitions = 1, params string[] configs)
    {
        var name = NewName();
        await SucceedAsync($"topics create {name} -p {partitions} -c retention.ms=-1", [.. configs.SelectMany(config => new[] { "-c", config })]);
        return name;
    }

    public async Task<string> SubjectAsync(string schema, string extension)
    {
        var name = NewName();
        await SucceedAsync($"schemas register {name}", Write(schema, extension));
        return name;
    }

    public KafkaProducer Producer(string? transactionalId = null) => new(ProducerOptions.From(Client) with { TransactionalId = transactionalId, LingerMs = 0 });

    public async Task SendAsync(params ProducerRecord[] records)
    {
        await using var producer = Producer();
        foreach (var record in records)
            await producer.SendAsync(record);
    }

    /// <summary>Describes the stored records byte for byte, without the CLI.</summary>
    public async Task<List<string>> StoredAsync(string topic, int partitions, int count)
    {
        await using var consumer = new KafkaConsumer(ConsumerOptions.From(Client) with { AutoOffsetReset = AutoOffsetReset.Earliest });
        consumer.Assign(Enumerable.Range(0, partitions).Select(partition => new Protocol.TopicPartition(topic, partition)));
        using var timeout = new CancellationTokenSource(TimeSpan.FromSeconds(30));
        var records = new List<ConsumeResult>();
        while (records.Count < count)
            records.AddRange(await consumer.PollAsync(TimeSpan.FromSeconds(1), timeout.Token));
        return [.. records.Select(Describe).Order(StringComparer.Ordinal)];
    }

    private static Task<CommandResult> RunInAsync(string configHome, string command, string[] more)
    {
        string[] words = [.. command.Split(' ', StringSplitOptions.RemoveEmptyEntries), .. more];
        return CapturedConsole.RunAsync(
            () => CommandLine.Parse(Root, words, configHome).InvokeAsync().WaitAsync(TimeSpan.FromSeconds(60)));
    }

    private static string Describe(ConsumeResult record) =>
        $"{record.TopicPartition.Partition} {record.Offset} {record.Timestamp} {Hex(record.Key)} {Hex(record.Value)} "
        + string.Join(',', record.Headers.ToArray().Select(header => $"{header.Key}={Hex(header.Value)}"));

    private static string Hex(ReadOnlyMemory<byte>? data) => data is { } bytes ? Convert.ToHexString(bytes.Span) : "null";
}
