namespace Platform.Testing;

/// <summary><c>platform dev</c> on free ports and in a temporary directory.</summary>
public sealed class PlatformProcess : TestProcess
{
    private readonly TemporaryDirectory _directory = new();
    private readonly TestCommand _command;

    private PlatformProcess(TestCommand binary, int brokers, string[] options) => _command = binary with
    {
        Arguments =
        [
            .. binary.Arguments, "dev", "--data-dir", DataDir, "--brokers", $"{brokers}",
            // Further brokers would take the following ports, which may belong to other tests.
            "--kafka-port", $"{(brokers == 1 ? Ports.Free() : 0)}", "--sql-port", $"{Ports.Free()}",
            "--registry-port", "0", "--rest-port", "0", "--dashboard-port", "0", "--connect-port", "0", .. options,
        ],
        WorkingDirectory = _directory.Path,
    };

    public string DataDir => _directory.PathOf("data");

    public int KafkaPort => int.Parse(AddressOf("kafka").Split(':')[^1]);

    public string BootstrapServers => $"127.0.0.1:{KafkaPort}";

    public Uri Rest => new(AddressOf("rest"));

    public Uri Registry => new(AddressOf("registry"));

    public Uri Connect => new(AddressOf("connect"));

    public Uri Sql => new(AddressOf("sql"));

    public Uri Dashboard => new(AddressOf("dashboard"));

    public static Task<PlatformProcess> StartAsync(int brokers = 1, params string[] options) =>
        StartAsync(TestCommand.Platform(), brokers, options);

    /// <summary>Starts an installed binary instead of the one under test.</summary>
    public static async Task<PlatformProcess> StartAsync(TestCommand binary, int brokers = 1, params string[] options)
    {
        var platform = new PlatformProcess(binary, brokers, options);
        await platform.RestartAsync();
        return platform;
    }

    /// <summary>Starts again with the same data and SQL port. A single broker also keeps its port.</summary>
    public Task RestartAsync()
    {
        Launch(_command);
        return UntilReadyAsync();
    }

    public override async ValueTask DisposeAsync()
    {
        await base.DisposeAsync();
        _directory.Dispose();
    }
}
