using Platform.Operations.Monitoring;

namespace Platform.Api.RestProxy.Queues.State;

/// <summary>The unfinished messages of a queue by state. Records in the share group are not among them.</summary>
internal readonly record struct MessageCounts(long Due, long InFlight, long Delayed, long? OldestTimestampMs)
{
    public static MessageCounts Of(QueueState queue, long nowMs)
    {
        // A paused pusher holds messages, but does not send them.
        var isPushing = queue.Pusher?.StateAt(nowMs) == WebhookStates.Active;
        long due = 0, inFlight = 0, delayed = 0;
        long? oldestMs = null;
        foreach (var message in queue.Messages.All)
        {
            if (message.DueMs <= nowMs || (message.State == MessageState.Pushing && !isPushing))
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
