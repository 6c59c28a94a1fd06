namespace Platform.Api.RestProxy.Queues.State;

/// <summary>The unfinished messages of a queue by state. Records in the share group are not among them.</summary>
internal readonly record struct MessageCounts(long Due, long InFlight, long Delayed, long? OldestTimestampMs)
{
    public static MessageCounts Of(MessageTable messages, long nowMs)
    {
        long due = 0, inFlight = 0, delayed = 0;
        long? oldestMs = null;
        foreach (var message in messages.All)
        {
            if (message.DueMs <= nowMs)
                due++;
            else if (message.State == MessageState.Waiting)
                delayed++;
            else
                inFlight++;
            oldestMs = Math.Min(oldestMs ?? long.MaxValue, message.TimestampMs);
        }
        return new(due, inFlight, delayed, oldestMs);
    }
}
