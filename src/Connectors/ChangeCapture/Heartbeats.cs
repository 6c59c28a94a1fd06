using System.Data.Common;
using Platform.Connectors.Databases;

namespace Platform.Connectors.ChangeCapture;

/// <summary>Produces the heartbeat records and runs <c>heartbeat.action.query</c>.</summary>
internal sealed class Heartbeats(CaptureSettings settings, EventWriter events, DbConnection connection)
{
    private readonly int _intervalMs = settings.Config.Get(CaptureKeys.HeartbeatIntervalMs);
    private readonly string? _query = settings.Config.Get(CaptureKeys.HeartbeatQuery);
    private long? _lastBeat;

    /// <summary>How often a reader calls <see cref="BeatIfDueAsync"/>.</summary>
    public TimeSpan CheckInterval => TimeSpan.FromMilliseconds(_intervalMs is > 0 and < 1000 ? _intervalMs : 1000);

    public async Task BeatIfDueAsync(CancellationToken cancellation)
    {
        var time = settings.Plugin.Time;
        if (_intervalMs == 0 || (_lastBeat is { } last && time.GetElapsedTime(last).TotalMilliseconds < _intervalMs))
            return;
        _lastBeat = time.GetTimestamp();
        if (_query is not null)
            await connection.ExecuteAsync(_query, cancellation);
        events.Heartbeat();
        await events.Queue.WaitForRoomAsync(cancellation);
    }
}
