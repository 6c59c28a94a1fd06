using Platform.Storage;

namespace Platform.Broker.Apis.Data;

/// <summary>The errors for a producer of a topic that only a restore or a cluster link may write.</summary>
internal static class ReadOnlyTopics
{
    public static (ErrorCode Error, string Message) RejectionOf(LogConfig config)
    {
        if (config.MirrorLink is { } link)
        {
            return (ErrorCode.PolicyViolation, $"The topic is a read-only mirror topic of the cluster link {link}. "
                + $"Produce to its source, or run 'platform links promote {link}' first.");
        }
        // The error is retriable, so an application that starts too early waits for the end of the restore.
        return (ErrorCode.NotEnoughReplicas, "The topic is being restored from a backup (platform.restore.id), "
            + "and accepts records when that has finished.");
    }
}
