namespace Platform.Sql.Tests.Server;

/// <summary>`platform dev` on free ports.</summary>
public class DevFixture : IAsyncLifetime
{
    private readonly DirectoryInfo _directory = Directory.CreateTempSubdirectory("platform-sql-");

    public string Kafka => Process.AddressOf("kafka");

    public string Url => Process.AddressOf("sql");

    internal PlatformProcess Process { get; private set; } = null!;

    protected virtual string[] Options => [];

    public string PathOf(string name) => Path.Combine(_directory.FullName, name);

    public Task InitializeAsync() => StartAsync(sqlPort: 0);

    /// <summary>Starts the killed process again with the same SQL port.</summary>
    public Task RestartAsync() => StartAsync(new Uri(Url).Port);

    public async Task DisposeAsync()
    {
        await Process.DisposeAsync();
        _directory.Delete(recursive: true);
    }

    private async Task StartAsync(int sqlPort) => Process = await PlatformProcess.StartAsync(
    [
        "dev", "--data-dir", _directory.FullName, "--kafka-port", "0", "--registry-port", "0", "--rest-port", "0", "--dashboard-port", "0",
        "--connect-port", "0", "--sql-port", $"{sqlPort}", .. Options,
    ]);
}

public sealed class SecureDevFixture : DevFixture
{
    protected override string[] Options => ["--secure"];
}
