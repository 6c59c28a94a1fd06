using Bunit;
using Microsoft.AspNetCore.Components;
using Microsoft.Extensions.DependencyInjection;
using Microsoft.Extensions.Logging.Abstractions;
using MudBlazor.Services;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Tests.Components;

/// <summary>Components on their own, without a browser: what they show in each of their states.</summary>
public abstract class ComponentTest : BunitContext, IAsyncLifetime
{
    private readonly DashboardOptions _options = new();
    private readonly ClusterMonitor _monitor;

    protected ComponentTest()
    {
        _monitor = new ClusterMonitor(Cluster, _options, NullLogger<ClusterMonitor>.Instance);
        JSInterop.Mode = JSRuntimeMode.Loose;
        Services.AddSingleton(_options).AddSingleton(_monitor).AddScoped<Viewer>().AddScoped<LiveParts>().AddScoped<PageAddress>();
        Services.AddMudServices();
        Services.AddSupplyValueFromQueryProvider();
    }

    private protected FakeCluster Cluster { get; } = new FakeCluster().WithBrokers(1);

    // Some of MudBlazor's services end only so.
    async Task IAsyncLifetime.DisposeAsync()
    {
        await DisposeAsync();
        _monitor.Dispose();
    }

    Task IAsyncLifetime.InitializeAsync() => Task.CompletedTask;

    /// <summary>Has the sampler look at the cluster, and pages draw what it found.</summary>
    protected async Task SampleAsync()
    {
        await _monitor.SampleAsync(CancellationToken.None);
        await Renderer.Dispatcher.InvokeAsync(Services.GetRequiredService<LiveParts>().Draw);
    }
}
