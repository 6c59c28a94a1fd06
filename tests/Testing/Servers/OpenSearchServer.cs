using System.Diagnostics;
using System.Text;

namespace Platform.Testing.Servers;

/// <summary>A single OpenSearch node on free loopback ports, with its data in a temporary directory.</summary>
public sealed class OpenSearchServer : IDisposable
{
    public const int MaxRequestBytes = 100_000;

    private static readonly TimeSpan StartTimeout = TimeSpan.FromMinutes(8);
    private static readonly string? Prefix = Environment.GetEnvironmentVariable("TEST_OPENSEARCH") is { Length: > 0 } path ? path : null;

    private readonly string _home = Directory.CreateTempSubdirectory("opensearch-").FullName;
    private readonly int _port = Ports.Free();
    private Process? _process;

    /// <summary>Why tests that need the server are skipped, or null.</summary>
    public static string? SkipReason => Prefix is null ? "TEST_OPENSEARCH does not name a conda environment with OpenSearch" : null;

    public Uri Address => new($"http://127.0.0.1:{_port}");

    private static string Installation => $"{Prefix}/libexec/opensearch";

    public async Task StartAsync()
    {
        await CreateHomeAsync();
        string[] arguments =
        [
            "-Xmx512m", "-XX:+UseSerialGC", "-XX:TieredStopAtLevel=1", "-XX:-UsePerfData", $"-javaagent:{Installation}/agent/opensearch-agent.jar",
            $"-Djava.io.tmpdir={_home}", $"-Dopensearch.path.home={_home}", $"-Dopensearch.path.conf={_home}/config", "-Dopensearch.distribution.type=tar",
            "-Dlog4j2.disable.jmx=true", "-cp", $"{Installation}/lib/*", "org.opensearch.bootstrap.OpenSearch",
        ];
        // OpenSearch does not run as root.
        _process = Process.Start(new ProcessStartInfo($"{Prefix}/bin/java", arguments)
        {
            UserName = Environment.IsPrivilegedProcess ? "nobody" : "",
            WorkingDirectory = _home,
            RedirectStandardOutput = true,
        })!;
        using var timeout = new CancellationTokenSource(StartTimeout);
        var log = new StringBuilder();
        while (await _process.StandardOutput.ReadLineAsync(timeout.Token) is { } line)
        {
            log.AppendLine(line);
            if (line != "started")
                continue;
            // A full pipe would block the server.
            _ = _process.StandardOutput.BaseStream.CopyToAsync(Stream.Null, CancellationToken.None);
            return;
        }
        throw new InvalidOperationException($"OpenSearch did not start: {log}");
    }

    public void Dispose()
    {
        _process?.Kill();
        _process?.WaitForExit();
        _process?.Dispose();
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
            $"http.max_content_length: {MaxRequestBytes}b", "cluster.routing.allocation.disk.threshold_enabled: false",
        ]);
        await File.WriteAllLinesAsync($"{_home}/config/log4j2.properties",
        [
            "appender.out.type=Console", "appender.out.name=out", "appender.out.layout.type=PatternLayout", "appender.out.layout.pattern=%m%n",
            "rootLogger.level=info", "rootLogger.appenderRef.out.ref=out",
        ]);
        if (!Environment.IsPrivilegedProcess)
            return;
        using var chown = Process.Start("chown", ["-R", "nobody", _home]);
        await chown.WaitForExitAsync();
    }
}
