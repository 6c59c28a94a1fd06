using Platform.Dashboard.Shared;
using Platform.Operations.Monitoring;

namespace Platform.Dashboard.Reasons;

/// <summary>An explanation that needs more than the snapshot: it looks again every few seconds while it is open.</summary>
public abstract class WhyPart<TDetails> : LiveComponent
    where TDetails : class
{
    private static readonly TimeSpan LookAgain = TimeSpan.FromSeconds(5);

    private readonly CancellationTokenSource _closed = new();
    private long _askedAtMs;

    /// <summary>What was found out last; null before the first answer.</summary>
    protected TDetails? Details { get; private set; }

    /// <summary>Asks the cluster; null when there is nothing to ask.</summary>
    protected abstract Task<TDetails?> AskAsync(ClusterSnapshot snapshot, CancellationToken cancellation);

    /// <inheritdoc/>
    // Not while the page is made ahead of its connection: a cluster that is slow would keep the page.
    protected override Task OnAfterRenderAsync(bool firstRender) => firstRender ? LookAsync() : Task.CompletedTask;

    /// <inheritdoc/>
    protected override void OnRound()
    {
        if (Monitor.NowMs - _askedAtMs > LookAgain.TotalMilliseconds)
            _ = InvokeAsync(LookAsync);
    }

    /// <inheritdoc/>
    protected override void Dispose(bool disposing)
    {
        _closed.Cancel();
        base.Dispose(disposing);
    }

    private async Task LookAsync()
    {
        _askedAtMs = Monitor.NowMs;
        if (View.Snapshot is not { } snapshot)
            return;
        try
        {
            Details = await AskAsync(snapshot, _closed.Token);
            StateHasChanged();
        }
        catch (OperationCanceledException) when (_closed.IsCancellationRequested)
        {
            return;
        }
    }
}
