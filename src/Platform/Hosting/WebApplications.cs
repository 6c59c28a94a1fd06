using Platform.Api;
using Platform.Api.Hosting;
using Platform.Broker.Hosting;
using Platform.Client.Observability;
using Platform.Dashboard;
using Platform.Dashboard.Hosting;

namespace Platform.Hosting;

/// <summary>The HTTP APIs and the dashboard inside a broker's process, for `platform dev` and `platform server`.</summary>
/// <param name="metrics">The exporter of the process.</param>
internal sealed class WebApplications(PrometheusExporter metrics)
{
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(3);

    /// <summary>Null until <see cref="StartApiAsync"/> is called.</summary>
    public WebApplication? Api { get; private set; }

    /// <summary>Null until <see cref="StartDashboardAsync"/> is called.</summary>
    public WebApplication? Dashboard { get; private set; }

    /// <summary>Returns when the registry has read its schemas.</summary>
    public async Task StartApiAsync(ApiOptions options, Action<IServiceCollection> plugins, CancellationToken cancellation)
    {
        Api = ApiHost.Build(options with { Admission = HttpAdmission.Limit, Metrics = metrics }, plugins);
        await Api.StartAsync(cancellation);
        await ApiHost.WhenReadyAsync(Api, cancellation);
    }

    /// <summary>Returns when the dashboard has its first view of the cluster.</summary>
    public async Task StartDashboardAsync(DashboardOptions options, CancellationToken cancellation)
    {
        Dashboard = DashboardHost.Build(options with { Admission = HttpAdmission.Limit, Metrics = metrics });
        await Dashboard.StartAsync(cancellation);
        await DashboardHost.WhenReadyAsync(Dashboard, cancellation);
    }

    public Task StopApiAsync() => StopAsync(Api);

    public Task StopDashboardAsync() => StopAsync(Dashboard);

    // Stopped before it is disposed, because background services need their clients to leave their groups.
    private static async Task StopAsync(WebApplication? app)
    {
        if (app is null)
            return;
        using var limit = new CancellationTokenSource(StopTimeout);
        // The host rethrows the logged error of a background service, which must not prevent the broker's shutdown.
        await Client.Background.WhenEnded(app.StopAsync(limit.Token));
        await app.DisposeAsync();
    }
}
