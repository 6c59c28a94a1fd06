using System.Security.Cryptography;
using System.Threading.Channels;
using Microsoft.Extensions.Hosting;
using Microsoft.Extensions.Logging;
using Platform.Dashboard.History;
using Platform.Operations.Health;
using Platform.Operations.Records;

namespace Platform.Dashboard.Live;

/// <summary>Records each snapshot, and stores each minute in the history topic if one is configured.</summary>
internal sealed class HistoryRecorder(
    DashboardOptions options, ClusterMonitor monitor, RecentMinutes recent, HistoryStatus status, AdminClient admin,
    IRecordSource source, ILogger<HistoryRecorder>? logger = null) : BackgroundService
{
    // Replicas end a minute at the same time. After a random delay, the later one finds the minute already stored.
    private const int MaxDelayMs = 4_000;

    private static readonly TimeSpan StoreTimeout = TimeSpan.FromMinutes(5);
    private static readonly TimeSpan StopTimeout = TimeSpan.FromSeconds(2);

    private readonly HistoryLog? _log = HistoryLog.Of(options, admin, source);
    private readonly Channel<bool> _due = Channel.CreateBounded<bool>(
        new BoundedChannelOptions(1) { FullMode = BoundedChannelFullMode.DropWrite });

    private IDisposable? _rounds;
    private bool _hasSample;
    private bool _hasOpenedTopic;

    /// <summary>The partition count of the history topic; null if the last snapshot does not have the topic.</summary>
    private int? Partitions => _log is null ? null : monitor.Current.Snapshot?.Topic(_log.Topic)?.Partitions.Count;

    public override Task StartAsync(CancellationToken cancellationToken)
    {
        _rounds = monitor.OnRound(Record);
        return base.StartAsync(cancellationToken);
    }

    public override async Task StopAsync(CancellationToken cancellationToken)
    {
        _rounds?.Dispose();
        await base.StopAsync(cancellationToken);
        if (_log is null || !monitor.Current.IsLive || Partitions is null)
            return;
        recent.Close();
        await TryAsync(_log, (writer, token) => writer.AppendAsync(recent.Closed, token), StopTimeout, default);
    }

    protected override async Task ExecuteAsync(CancellationToken stoppingToken)
    {
        if (_log is null)
            return;
        try
        {
            await foreach (var _ in _due.Reader.ReadAllAsync(stoppingToken))
                await TryAsync(_log, StoreAsync, StoreTimeout, stoppingToken);
        }
        catch (Exception) when (stoppingToken.IsCancellationRequested)
        {
            return;
        }
    }

    private void Record()
    {
        if (monitor.Current is not { IsLive: true, Snapshot: { } snapshot })
            return;
        if (recent.Add(snapshot) || !_hasSample)
            _due.Writer.TryWrite(true);
        _hasSample = true;
    }

    private async Task StoreAsync(HistoryWriter writer, CancellationToken cancellation)
    {
        if (Partitions is null || !_hasOpenedTopic)
            await writer.CreateAsync(cancellation);
        _hasOpenedTopic = true;
        if (Partitions < HistoryLevel.All.Count)
            throw new InvalidDataException($"it needs {HistoryLevel.All.Count} partitions. Delete the topic");
        if (recent.Closed is not [.., var last] minutes)
            return;
        var delay = TimeSpan.FromMilliseconds(RandomNumberGenerator.GetInt32(MaxDelayMs));
        await Task.Delay(delay, options.TimeProvider, cancellation);
        await writer.AppendAsync(minutes, cancellation);
        await writer.RollUpAsync(last.StartMs + HistoryLevel.MinuteMs, cancellation);
    }

    private async Task TryAsync(
        HistoryLog log, Func<HistoryWriter, CancellationToken, Task> write, TimeSpan timeout,
        CancellationToken stopping)
    {
        using var limited = CancellationTokenSource.CreateLinkedTokenSource(stopping);
        limited.CancelAfter(timeout);
        try
        {
            var client = options.Client with { ClientId = admin.Cluster.Options.ClientId };
            await write(new HistoryWriter(log, client, admin, logger), limited.Token);
            status.WriteSucceeded();
        }
        catch (Exception error) when (!stopping.IsCancellationRequested)
        {
            // No failure of the history may stop the dashboard. The next minute retries.
            status.WriteFailed(error);
        }
    }
}
