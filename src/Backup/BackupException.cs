namespace Platform.Backup;

/// <summary>A backup or restore cannot continue. The message says why, and what to do.</summary>
internal class BackupException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A topic was deleted while it was being copied.</summary>
internal sealed class TopicDeletedException(string topic) : BackupException($"topic {topic} was deleted while it was being copied");
