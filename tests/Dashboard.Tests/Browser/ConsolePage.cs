using Microsoft.AspNetCore.Builder;
using Microsoft.Playwright;
using Platform.Dashboard.Hosting;

namespace Platform.Dashboard.Tests.Browser;

/// <summary>A dashboard of a cluster that a test makes up, and a person in front of a browser.</summary>
[Collection(BrowserCollection.Name), Requires(Need.Browser)]
public abstract class ConsolePage(Chromium chromium) : IAsyncLifetime
{
    protected static readonly LocatorAssertionsToContainTextOptions Patient = new() { Timeout = 30_000 };

    protected Chromium Chromium { get; } = chromium;

    protected IPage Page { get; private set; } = null!;

    protected WebApplication App { get; private set; } = null!;

    private protected abstract IClusterSource Cluster { get; }

    /// <summary>No broker answers what the made-up cluster does not tell, and no test need wait for that as long as a person does.</summary>
    protected virtual DashboardOptions Options => new()
    {
        DashboardPort = 0,
        ClusterName = "test",
        BootstrapServers = "127.0.0.1:1",
        Patience = TimeSpan.FromMilliseconds(200),
    };

    public virtual async Task InitializeAsync()
    {
        await StartAsync(Options);
        Page = await Chromium.NewPageAsync(DashboardHost.AddressOf(App));
    }

    public virtual async Task DisposeAsync()
    {
        await Page.Context.DisposeAsync();
        await App.DisposeAsync();
    }

    protected async Task StartAsync(DashboardOptions options)
    {
        App = DashboardHost.Build(options, Cluster);
        await App.StartAsync();
    }
}
