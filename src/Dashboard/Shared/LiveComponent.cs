using Microsoft.AspNetCore.Components;
using Platform.Operations.Health;

namespace Platform.Dashboard.Shared;

/// <summary>A part of a page that is drawn anew when the sampler has published a new view.</summary>
public abstract class LiveComponent : ComponentBase, IDisposable
{
    private IDisposable? _part;

    [Inject]
    private protected ClusterMonitor Monitor { get; set; } = default!;

    [Inject]
    private protected DashboardOptions Options { get; set; } = default!;

    [Inject]
    private protected Viewer Viewer { get; set; } = default!;

    [Inject]
    private LiveParts Parts { get; set; } = default!;

    /// <summary>What the sampler published last.</summary>
    protected ClusterView View => Monitor.Current;

    /// <summary>Address of the cluster's pages.</summary>
    protected string Base => Options.BasePath;

    /// <inheritdoc/>
    protected override void OnInitialized() => _part = Parts.Add(() =>
    {
        OnRound();
        StateHasChanged();
    });

    /// <summary>Called before the part is drawn for a new view.</summary>
    protected virtual void OnRound()
    {
    }

    /// <summary>Stops drawing.</summary>
    public void Dispose()
    {
        Dispose(disposing: true);
        GC.SuppressFinalize(this);
    }

    /// <summary>Stops drawing; parts that hold more override this.</summary>
    protected virtual void Dispose(bool disposing) => _part?.Dispose();
}
