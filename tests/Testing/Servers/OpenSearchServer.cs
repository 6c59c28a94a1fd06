namespace Platform.Testing.Servers;

/// <summary>A single OpenSearch node on free loopback ports, with its data in a temporary directory.</summary>
public sealed class OpenSearchServer : IAsyncDisposable
{
    public const int MaxRequestBytes = 100_000;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(8);

    private readonly string _home = Directory.CreateTempSubdirectory("opensearch-").FullName;
    private readonly int _port = Ports.Free();
    private TestProcess? _process;

    /// <summary>The value of <c>http.max_content_length</c>.</summary>
    public int RequestLimit { get; init; } = MaxRequestBytes;

    public Uri Address => new($"http://127.0.0.1:{_port}");

    private static string Installation => $"{Tools.OpenSearch}/libexec/opensearch";

    public async Task StartAsync()
    {
        await CreateHomeAsync();
        string[] arguments =
        [
            "-Xmx512m", .. JavaTool.QuickStartOptions, "-XX:-UsePerfData", $"-javaagent:{Installation}/agent/opensearch-agent.jar",
            $"-Djava.io.tmpdir={_home}", $"-Dopensearch.path.home={_home}", $"-Dopensearch.path.conf={_home}/config", "-Dopensearch.distribution.type=tar",
            "-Dlog4j2.disable.jmx=true", "-cp", $"{Installation}/lib/*", "org.opensearch.bootstrap.OpenSearch",
        ];
        // OpenSearch does not run as root.
        _process = new TestCommand($"{Tools.OpenSearch}/bin/java", arguments)
        {
            UserInsteadOfRoot = "nobody",
            WorkingDirectory = _home,
            Timeout = StartTimeout,
        }.Start();
        await _process.UntilAsync(() => _process.Output.Lines.Contains("started"));
    }

    public async ValueTask DisposeAsync()
    {
        if (_process is not null)
            await _process.DisposeAsync();
        Directory.Delete(_home, recursive: true);
    }

    // A home with only the HTTP module starts faster.
    private async Task CreateHomeAsync()
    {
        foreach (var name in (string[])["config", "plugins", "bin", "lib", "modules/transport-netty4"])
            Directory.CreateDirectory($"{_home}/{name}");
        foreach (var file in Directory.GetFiles($"{Installation}/modules/transport-netty4"))
            File.Copy(file, $"{_home}/modules/transport-netty4/{Path.GetFileName(file)}");
        await File.WriteAllLinesAsync($"{_home}/config/opensearch.yml",
        [
            "discovery.type: single-node", "network.host: 127.0.0.1", $"http.port: {_port}", $"transport.port: {Ports.Free()}",
            $"http.max_content_length: {RequestLimit}b", "cluster.routing.allocation.disk.threshold_enabled: false",
        ]);
        await File.WriteAllLinesAsync($"{_home}/config/log4j2.properties",
        [
            "appender.out.type=Console", "appender.out.name=out", "appender.out.layout.type=PatternLayout", "appender.out.layout.pattern=%m%n",
            "rootLogger.level=info", "rootLogger.appenderRef.out.ref=out",
        ]);
        if (Environment.IsPrivilegedProcess)
            await new TestCommand("chown", "-R", "nobody", _home).SucceedAsync();
    }
}
