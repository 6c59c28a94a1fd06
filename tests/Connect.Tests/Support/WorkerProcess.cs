namespace Platform.Connect.Tests.Support;

/// <summary>A worker in a process of its own, which can be killed and started again on the same port.</summary>
internal sealed class WorkerProcess : WorkerApi
{
    private readonly TestCommand _command;

    private WorkerProcess(int port, TestCommand command)
    {
        Http.BaseAddress = new Uri($"http://127.0.0.1:{port}");
        _command = command;
    }

    public string Id => Http.BaseAddress!.Authority;

    public TestProcess Process { get; private set; } = null!;

    /// <summary>Starts <c>platform connect</c> with a properties file and, optionally, files with connectors.</summary>
    public static async Task<WorkerProcess> StartAsync(Config config, string directory, params string[] connectorFiles)
    {
        var port = Ports.Free();
        var file = Path.Combine(Directory.CreateDirectory(directory).FullName, $"worker-{port}.properties");
        await File.WriteAllLinesAsync(file, LinesOf(config.With([new("listeners", $"http://127.0.0.1:{port}")])));
        return await StartAsync(port, TestCommand.Platform(["connect", file, .. connectorFiles]));
    }

    /// <summary>Starts Apache Kafka's worker, with the Java twins of the test plugins.</summary>
    public static Task<WorkerProcess> StartJavaAsync(Config config, string directory)
    {
        var port = Ports.Free();
        var shared = new Config(config.Values.Where(property => property.Key is not ("listeners" or "plugin.path")));
        var script = ConnectContract.PathOf("oracle/worker/worker");
        return StartAsync(port, new TestCommand(script,
            [config.Values["bootstrap.servers"], $"{port}", Directory.CreateDirectory(directory).FullName, .. LinesOf(shared)]));
    }

    public async Task RestartAsync()
    {
        Process = _command.Start();
        await Process.UntilAsync(async () => await Record.ExceptionAsync(() => GetAsync("/health")) is null);
    }

    public override async ValueTask DisposeAsync()
    {
        await Process.DisposeAsync();
        Http.Dispose();
    }

    private static IEnumerable<string> LinesOf(Config config) =>
        config.Values.Select(property => $"{property.Key}={property.Value}".WithSlashes());

    private static async Task<WorkerProcess> StartAsync(int port, TestCommand command)
    {
        var worker = new WorkerProcess(port, command);
        await worker.RestartAsync();
        return worker;
    }
}
