using Platform.Broker.Quorum;
using Platform.Storage.Directories;
using Platform.Storage.Manager;

namespace Platform.Broker.Lifecycle;

/// <summary>What must be done to logs while requests go on: checkpoints, retention, flushing and deletion now and then, writing out what
/// was appended all the time. A failure is logged and the next turn tries again. Each task has its own thread in each log
/// directory, so a slow task or a stalled disk delays no other.</summary>
internal sealed class LogMaintenance : IDisposable
{
    private const long EverySecondMs = 1_000;
    private const long EveryMinuteMs = 60_000;
    private const long RecoveryPointIntervalMs = 3_000;
    private const long FullRetentionIntervalMs = 5_000;
    private readonly List<WorkLoop> _loops = [];
    private readonly TimeProvider _time;
    private readonly ILogger _logger;
    private readonly CancellationTokenSource _stop = new();

    public LogMaintenance(
        LogManager logs, BrokerConfig config, TimeProvider time, ILogger logger, CleanupGate? gate = null)
    {
        (_time, _logger) = (time, logger);
        List<WorkLoop> retention = [];
        foreach (var directory in logs.Directories)
        {
            var loop = Maintain(logs, directory, config);
            retention.Add(loop);
            RepeatWhileFull(directory, gate?.Guard(loop.Wake) ?? loop.Wake);
        }
        Action wakeAll = () => retention.ForEach(static loop => loop.Wake());
        var startRetention = gate?.Guard(wakeAll) ?? wakeAll;
        Every(config[BrokerConfigs.LogRetentionCheckIntervalMs], "retention timer", _ => startRetention());
        _loops.ForEach(static loop => loop.Start());
    }

    /// <summary>Waits for what is under way.</summary>
    public void Dispose()
    {
        _stop.Cancel();
        _loops.ForEach(static loop => loop.Dispose());
        _stop.Dispose();
    }

    // Returns the loop of retention, which runs only when it is woken.
    private WorkLoop Maintain(LogManager logs, LogDirectory directory, BrokerConfig config)
    {
        Every(config[BrokerConfigs.ReplicaHighWatermarkCheckpointIntervalMs], "high watermark checkpoint",
            _ => logs.CheckpointHighWatermarks(directory));
        Every(config[BrokerConfigs.LogFlushOffsetCheckpointIntervalMs], "recovery point checkpoint",
            _ => logs.CheckpointRecoveryPoints(directory));
        Every(config[BrokerConfigs.LogFlushStartOffsetCheckpointIntervalMs], "log start checkpoint",
            _ => logs.CheckpointLogStartOffsets(directory));
        Every(EverySecondMs, "flush", now => logs.FlushDirtyLogs(now, directory));
        var deletion = Every(EverySecondMs, "deletion", now => logs.DeleteScheduledIn(directory, now, _stop.Token));
        var retention = Every(intervalMs: 0, "retention", now =>
        {
            // Without a delay (file.delete.delay.ms) the space comes back at once: a second of writing can be gigabytes.
            if (logs.CleanupLogs(now, _time.SteadyMs(), directory) > 0)
                deletion.Wake();
        });
        Every(EveryMinuteMs, "unused files", _ => logs.CloseUnusedFiles(directory));
        if (config[BrokerConfigs.LogDirRecoveryBytes] is > 0 and var maxBytes)
        {
            Every(RecoveryPointIntervalMs, "recovery points",
                _ => logs.AdvanceRecoveryPoints(directory, maxBytes, _stop.Token));
        }
        if (directory.WriteBehind is { } writeBehind)
            Follow(writeBehind);
        return retention;
    }

    private void RepeatWhileFull(LogDirectory directory, Action startRetention) =>
        Every(FullRetentionIntervalMs, "full disk timer", _ =>
        {
            if (directory is { IsFull: true, Failure: null })
                startRetention();
        });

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
