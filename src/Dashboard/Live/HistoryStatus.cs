using Microsoft.Extensions.Logging;
using Platform.Dashboard.History;

namespace Platform.Dashboard.Live;

/// <summary>The current problems of the history topic, which the pages show and the log reports once.</summary>
internal sealed partial class HistoryStatus(DashboardOptions options, ILogger<HistoryStatus> logger)
{
    // A read of another series may succeed, so a success does not clear a read problem.
    private static readonly TimeSpan ReadProblemLifetime = TimeSpan.FromMinutes(2);

    private readonly string? _topic = HistoryLog.TopicOf(options);
    private string? _writeProblem;
    private ReadProblem? _readProblem;

    /// <summary>Why the history is incomplete, and what to do; null if there is no problem.</summary>
    public string? Problem => _writeProblem ?? RecentReadProblem;

    private string? RecentReadProblem =>
        _readProblem is { } read && options.TimeProvider.GetElapsedTime(read.At) < ReadProblemLifetime
            ? read.Text
            : null;

    public void WriteSucceeded() => _writeProblem = null;

    public void WriteFailed(Exception error)
    {
        var text = $"The dashboard cannot store its history in the topic {_topic}: {Reason(error)}";
        if (text != _writeProblem)
            LogProblem(logger, text);
        _writeProblem = text;
    }

    public void ReadFailed(Exception error) =>
        Report($"The dashboard cannot read its history from the topic {_topic}: {Reason(error)}");

    public void SkippedCorruptRecords() =>
        Report($"The topic {_topic} has corrupt records, so the charts can have gaps. New history is not affected.");

    private static string Reason(Exception error) => error switch
    {
        KafkaException { Code: ErrorCode.TopicAuthorizationFailed or ErrorCode.ClusterAuthorizationFailed } =>
            "access is denied. Allow the dashboard's principal Create, Read and Write on the topic.",
        OperationCanceledException => "the cluster did not respond in time.",
        _ => $"{error.Message.TrimEnd('.')}.",
    };

    private void Report(string text)
    {
        if (text != RecentReadProblem)
            LogProblem(logger, text);
        _readProblem = new ReadProblem(text, options.TimeProvider.GetTimestamp());
    }

    [LoggerMessage(LogLevel.Warning, "{Problem}")]
    private static partial void LogProblem(ILogger logger, string problem);

    private sealed record ReadProblem(string Text, long At);
}
