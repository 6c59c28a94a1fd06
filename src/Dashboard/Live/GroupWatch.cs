using Microsoft.Extensions.Hosting;
using Platform.Dashboard.Diagnosis;

namespace Platform.Dashboard.Live;

/// <summary>Adds to the story of the cluster what happens to its consumer groups.</summary>
internal sealed class GroupWatch(ClusterMonitor monitor, EventMonitor story) : IHostedService
{
    private KnownGroups _known = KnownGroups.None;
    private IDisposable? _rounds;

    public Task StartAsync(CancellationToken cancellationToken)
    {
        _rounds = monitor.OnRound(Look);
        return Task.CompletedTask;
    }

    public Task StopAsync(CancellationToken cancellationToken)
    {
        _rounds?.Dispose();
        return Task.CompletedTask;
    }

    private void Look()
    {
        if (monitor.Current is not { IsLive: true, Snapshot: { } snapshot })
            return;
        (var told, _known) = GroupEvents.Next(_known, snapshot);
        if (told.Count > 0)
            story.Tell(told);
    }
}
