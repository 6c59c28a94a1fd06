namespace Platform.Connect;

/// <summary>The texts that a running task adds to its status. Any thread may set them.</summary>
internal sealed class TaskNotices
{
    private const int MaxShownWarnings = 20;

    private readonly Lock _lock = new();
    private readonly OrderedDictionary<string, string> _warnings = [];

    /// <summary>The problems that do not stop the task, one on each line; null if there are none.</summary>
    public string? Warning { get; private set; }

    /// <summary>The progress of an incremental snapshot; null if none is requested.</summary>
    public string? Snapshot { get; set; }

    /// <summary>Replaces the warning about a subject, or removes it. Returns whether that is a change.</summary>
    public bool SetWarning(string subject, string? message)
    {
        lock (_lock)
        {
            if (_warnings.GetValueOrDefault(subject) == message)
                return false;
            if (message is null)
                _warnings.Remove(subject);
            else
                _warnings[subject] = message;
            var lines = _warnings.Values.SelectMany(text => text.Split('\n')).Take(MaxShownWarnings + 1).ToList();
            if (lines.Count > MaxShownWarnings)
                lines[^1] = "The worker's log has further warnings.";
            Warning = lines.Count == 0 ? null : string.Join('\n', lines);
            return true;
        }
    }
}
