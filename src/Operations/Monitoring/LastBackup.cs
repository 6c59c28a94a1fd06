using Platform.Cluster.Configuration;

namespace Platform.Operations.Monitoring;

/// <summary>Reads the time of the last complete backup from the cluster-wide configs. Not thread-safe.</summary>
internal sealed class LastBackup(AdminClient admin, LimitedQuestions questions)
{
    private const int IntervalSeconds = 30;
    private const int RetrySeconds = 5;

    private long _dueSecond;

    /// <summary>Returns null if no request is due.</summary>
    public async Task<BackupFacts?> ReadAsync(long second, CancellationToken cancellation)
    {
        if (second < _dueSecond)
            return null;
        var configs = await questions.TryAsync(
            limited => admin.DescribeConfigsAsync([ConfigResource.BrokerDefaults], cancellation: limited),
            cancellation);
        _dueSecond = second + (configs is null ? RetrySeconds : IntervalSeconds);
        if (configs is not [{ Error: ErrorCode.None } defaults])
            return new BackupFacts(CompletedAtMs: null);
        var text = defaults.Entries.FirstOrDefault(static one => one.Name == BrokerConfigs.LastBackupMs.Name)?.Value;
        return new BackupFacts(long.TryParse(text, CultureInfo.InvariantCulture, out var atMs) ? atMs : 0);
    }
}

/// <summary>The result of one request for the time of the last complete backup.</summary>
/// <param name="CompletedAtMs">In ms since 1970; 0 if the cluster has had none, and null if the request failed.</param>
internal sealed record BackupFacts(long? CompletedAtMs);
