namespace Platform.Backup;

/// <summary>A backup or restore cannot continue. The message says why, and what to do.</summary>
internal class BackupException(string message, Exception? inner = null) : Exception(message, inner);

/// <summary>A topic was deleted while it was being copied.</summary>
internal sealed class TopicDeletedException(string topic) : BackupException($"topic {topic} was deleted while it was being copied");

/// <summary>A partition could not be read for the whole timeout.</summary>
internal sealed class PartitionUnavailableException(TopicPartition partition, string reason) : BackupException(
    $"cannot back up {partition}: {reason.TrimEnd('.')}. Earlier backups are unchanged. "
    + $"Repeat the command when the partition is available, or leave its topic out with --exclude {partition.Topic}");
