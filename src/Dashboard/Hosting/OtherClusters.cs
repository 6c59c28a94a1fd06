using Microsoft.AspNetCore.Builder;
using Microsoft.AspNetCore.Http;
using Microsoft.Extensions.Hosting;
using Platform.Operations.Diagnosis;

namespace Platform.Dashboard.Hosting;

/// <summary>
/// The clusters of a dashboard besides its first. Each has an application of its own, with all services, so that nothing of one waits for another or
/// gets mixed up with it; the first cluster's application, which has the port, hands over what is asked below their addresses.
/// </summary>
internal sealed class OtherClusters(IHostApplicationLifetime process) : IHostedService, IAsyncDisposable
{
    private readonly List<(PathString Path, WebApplication App, HandedServer Server)> _clusters = [];

    public IEnumerable<WebApplication> Apps => _clusters.Select(static cluster => cluster.App);

    public void Add(string name, WebApplication app, HandedServer server)
    {
        _clusters.Add((PathString.FromUriComponent(ClusterPath.Of(name)), app, server));
        // They end together: open pages of all of them would hold up the port, and a dashboard without a part of it must not pretend to run.
        process.ApplicationStopping.Register(app.Lifetime.StopApplication);
        app.Lifetime.ApplicationStopping.Register(process.StopApplication);
    }

    public Task ServeAsync(HttpContext context, RequestDelegate next)
    {
        foreach (var (path, _, server) in _clusters)
            if (context.Request.Path.StartsWithSegments(path))
                return server.ServeAsync(context.Features);
        return next(context);
    }

    public Task StartAsync(CancellationToken cancellationToken) => Task.WhenAll(Apps.Select(app => app.StartAsync(cancellationToken)));

    public Task StopAsync(CancellationToken cancellationToken) => Task.WhenAll(Apps.Select(app => app.StopAsync(cancellationToken)));

    public async ValueTask DisposeAsync()
    {
        foreach (var app in Apps)
            await app.DisposeAsync();
    }
}
