using Platform.Broker.Quorum;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>What must be done to logs while requests go on: checkpoints, retention, flushing and deletion now and then, writing out what
/// was appended all the time. A failure is logged and the next turn tries again. Each task has a thread of its own: a busy disk holds one
/// of them up for half a second, and the few threads of the pool are needed by requests that waited for something.</summary>
internal sealed class LogMaintenance : IDisposable
{
    private const long EverySecondMs = 1_000;
    private const long EveryMinuteMs = 60_000;
    private readonly List<WorkLoop> _loops = [];
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();

    public LogMaintenance(
        LogManager logs, BrokerConfig config, TimeProvider time, ILogger logger, CleanupGate? gate = null)
    {
        (_time, _logger) = (time, logger);
        Every(config[BrokerConfigs.ReplicaHighWatermarkCheckpointIntervalMs], "high watermark checkpoint", _ => logs.CheckpointHighWatermarks());
        Every(config[BrokerConfigs.LogFlushOffsetCheckpointIntervalMs], "recovery point checkpoint", _ => logs.CheckpointRecoveryPoints());
        Every(config[BrokerConfigs.LogFlushStartOffsetCheckpointIntervalMs], "log start checkpoint", _ => logs.CheckpointLogStartOffsets());
        Every(EverySecondMs, "flush", logs.FlushDirtyLogs);
        var deletion = Every(EverySecondMs, "deletion", now => logs.DeleteScheduled(now, _stop.Token));
        var retention = Every(intervalMs: 0, "retention", now =>
        {
            // Without a delay (file.delete.delay.ms) the space comes back at once: a second of writing can be gigabytes.
            if (logs.CleanupLogs(now, time.SteadyMs()) > 0)
                deletion.Wake();
        });
        var startRetention = gate?.Guard(retention.Wake) ?? retention.Wake;
        Every(config[BrokerConfigs.LogRetentionCheckIntervalMs], "retention timer", _ => startRetention());
        Every(EveryMinuteMs, "unused files", _ => logs.CloseUnusedFiles());
        foreach (var directory in logs.Directories)
        {
            if (directory.WriteBehind is { } writeBehind)
                Follow(writeBehind);
        }
        _loops.ForEach(static loop => loop.Start());
    }

    /// <summary>Waits for what is under way.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _loops.ForEach(static loop => loop.Dispose());
        _stop.Dispose();
    }

    private WorkLoop Every(long intervalMs, string task, Action<long> run)
    {
        var sleepMs = intervalMs == 0 ? Timeout.Infinite : (int)Math.Min(intervalMs, int.MaxValue);
        var isDue = false;
        _loops.Add(Background.Loop(_time, task, () =>
        {
            if (_stop.IsCancellationRequested)
                return null;
            // The first turn comes at the start, and only waits.
            if (isDue)
                Try(task, run);
            isDue = true;
            return sleepMs;
        }));
        return _loops[^1];
    }

    // A thread for each disk: a slow one does not hold up the others.
    private void Follow(WriteBehind writeBehind)
    {
        const string task = "write behind";
        var loop = Background.Loop(_time, task, () =>
        {
            if (_stop.IsCancellationRequested)
                return null;
            var sleepMs = Timeout.Infinite;
            Try(task, _ => sleepMs = writeBehind.WriteOut((long)_time.GetElapsedTime(0).TotalMilliseconds));
            return sleepMs;
        });
        writeBehind.Waiting += loop.Wake;
        _loops.Add(loop);
    }

    private void Try(string task, Action<long> run)
    {
        try
        {
            run(_time.GetUtcNow().ToUnixTimeMilliseconds());
        }
        catch (Exception error)
        {
            _logger.MaintenanceFailed(error, task);
        }
    }
}
