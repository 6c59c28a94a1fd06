namespace Platform.Testing;

/// <summary>One <c>platform dev</c> for all tests of a class or collection.</summary>
public class DevFixture : IAsyncLifetime
{
    public PlatformProcess Process { get; private set; } = null!;

    public string BootstrapServers => Process.BootstrapServers;

    public string SqlUrl => Process.AddressOf("sql");

    protected virtual int Brokers => 1;

    protected virtual string[] Options => [];

    /// <summary>A path in the data directory.</summary>
    public string PathOf(string name) => Path.Combine(Process.DataDir, name);

    public virtual async Task InitializeAsync() => Process = await PlatformProcess.StartAsync(Brokers, Options);

    public virtual async Task DisposeAsync() => await Process.DisposeAsync();
}

public sealed class SecureDevFixture : DevFixture
{
    protected override string[] Options => ["--secure"];
}
