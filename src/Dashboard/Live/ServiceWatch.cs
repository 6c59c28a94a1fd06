using Microsoft.Extensions.Hosting;
using Platform.Operations.Health;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Live;

/// <summary>Checks Connect, SQL and the REST proxy in its own loop, so that they cannot delay the sampler.</summary>
internal sealed class ServiceWatch(ClusterMonitor monitor, ServiceChecks checks, DashboardOptions options)
    : BackgroundService
{
    private static readonly TimeSpan Interval = TimeSpan.FromSeconds(5);
    private static readonly TimeSpan StartInterval = TimeSpan.FromMilliseconds(200);

    /// <summary>In `platform dev`, the services start together with the dashboard.</summary>
    private bool IsStarting =>
        new[] { options.Connect, options.Sql, options.RestProxy }.Any(static url => url is not null && url() is null);

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            while (IsStarting)
                await Task.Delay(StartInterval, options.TimeProvider, stoppingToken);
            for (; ; await Task.Delay(Interval, options.TimeProvider, stoppingToken))
                monitor.Services = await checks.CheckAsync(monitor.Current.Snapshot, stoppingToken);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }
}
