using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Platform.Operations.Diagnosis;
using Platform.Operations.Health;

namespace Platform.Dashboard.Live;

/// <summary>Adds to the story of the cluster what happens to its consumer groups.</summary>
internal sealed class GroupWatch(ClusterMonitor monitor, EventMonitor story, LagInquiry inquiry) : BackgroundService
{
    private const int MaxPendingAdvances = 100;

    private readonly Channel<OffsetAdvance> _advances = Channel.CreateBounded<OffsetAdvance>(MaxPendingAdvances);
    private KnownGroups _known = KnownGroups.None;
    private IDisposable? _rounds;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _rounds = monitor.OnRound(Look);
        return base.StartAsync(cancellationToken);
    }

    public override Task StopAsync(CancellationToken cancellationToken)
    {
        _rounds?.Dispose();
        return base.StopAsync(cancellationToken);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        try
        {
            await foreach (var advance in _advances.Reader.ReadAllAsync(stoppingToken))
            {
                var details = await inquiry.AskHistoryAsync(advance.Group, stoppingToken);
                if (GroupEvents.Explain(advance, details.Rebalances) is { } explained)
                    story.Tell([explained]);
            }
        }
        catch (OperationCanceledException) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    private void Look()
    {
        if (monitor.Current is not { IsLive: true, Snapshot: { } snapshot })
            return;
        (var told, var advances, _known) = GroupEvents.Next(_known, snapshot);
        if (told.Count > 0)
            story.Tell(told);
        foreach (var advance in advances)
            _advances.Writer.TryWrite(advance);
    }
}
