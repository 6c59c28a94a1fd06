using Microsoft.Extensions.Hosting;
using Platform.Api.Kafka;
using Platform.Api.Security;
using Platform.Operations.Admin;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;
using Platform.Operations.Services;

namespace Platform.Api.RestProxy.V3.Admin;

/// <summary>
/// Runs the doctor with the credentials of one caller. It samples only during a request, so an idle proxy has no cost.
/// </summary>
internal sealed class HealthChecks(Caller caller, ClusterGateway gateway, IHostApplicationLifetime lifetime)
{
    private readonly Lock _lock = new();
    private readonly Dictionary<int, Task<Examination>> _latestBySeconds = [];

    /// <summary>Concurrent requests share a run, because each run samples the whole cluster once a second.</summary>
    public Task<Examination> ExamineAsync(int seconds)
    {
        lock (_lock)
        {
            if (_latestBySeconds.GetValueOrDefault(seconds) is not { IsCompleted: false } run)
                _latestBySeconds[seconds] = run = RunAsync(TimeSpan.FromSeconds(seconds));
            return run;
        }
    }

    private async Task<Examination> RunAsync(TimeSpan duration)
    {
        var topics = await Visibility.AllTopicsAsync(gateway.Admin, lifetime.ApplicationStopping);
        var catalog = await ServiceCatalog.ReadAsync(gateway.Admin, topics, lifetime.ApplicationStopping);
        await using var doctor = new ClusterDoctor(new MonitorOptions
        {
            BootstrapServers = caller.Options.BootstrapServers,
            Security = caller.Options.Security,
            ConsoleTopic = catalog.TopicOf(TopicKinds.Dashboard),
            TimeProvider = caller.Options.Time,
        });
        return await doctor.ExamineAsync(duration, group: null, lifetime.ApplicationStopping);
    }
}
