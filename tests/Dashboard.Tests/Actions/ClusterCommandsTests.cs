using Microsoft.Extensions.Logging.Abstractions;
using Platform.Dashboard.Auditing;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Actions;

/// <summary>How long a person waits for a cluster that says nothing.</summary>
public sealed class ClusterCommandsTests : IAsyncDisposable
{
    private readonly FakeCluster _cluster = new FakeCluster().WithBrokers(1);
    private readonly FakeClock _time = new();
    private readonly AdminClient _admin = new(new ClientOptions { BootstrapServers = "127.0.0.1:1" });
    private readonly ClusterMonitor _monitor;
    private readonly ClusterCommands _commands;

    public ClusterCommandsTests()
    {
        var options = new DashboardOptions { TimeProvider = _time };
        _monitor = new ClusterMonitor(_cluster, options, NullLogger<ClusterMonitor>.Instance);
        _commands = new ClusterCommands(_admin, new Viewer(options), new AuditTrail(options, new AuditLog(options)), options, _monitor);
    }

    public ValueTask DisposeAsync()
    {
        _monitor.Dispose();
        return _admin.DisposeAsync();
    }

    [Fact]
    public async Task One_that_answered_a_moment_ago_gets_ten_seconds()
    {
        await _monitor.SampleAsync(CancellationToken.None);
        var asking = AskAsync();

        _time.Advance(TimeSpan.FromSeconds(9));
        Assert.False(asking.IsCompleted);
        _time.Advance(TimeSpan.FromSeconds(1));

        Assert.Equal("Could not read the settings: the cluster did not respond within 10 seconds.", await asking);
    }

    [Fact]
    public async Task One_that_is_known_to_be_away_gets_two()
    {
        _cluster.Failure = new KafkaException(ErrorCode.NetworkException, "connection refused");
        await _monitor.SampleAsync(CancellationToken.None);
        var asking = AskAsync();

        _time.Advance(TimeSpan.FromSeconds(2));

        Assert.Equal("Could not read the settings: the cluster did not respond within 2 seconds.", await asking);
    }

    private async Task<string?> AskAsync() => (await _commands.AskAsync("read the settings", async (_, cancellation) =>
    {
        await Task.Delay(Timeout.InfiniteTimeSpan, cancellation);
        return "";
    })).Error;
}
