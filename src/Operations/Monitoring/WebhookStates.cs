namespace Platform.Operations.Monitoring;

/// <summary>The states of a queue's webhook, as the REST proxy reports them.</summary>
public static class WebhookStates
{
    /// <summary>No proxy runs the webhook at present.</summary>
    public const string Unassigned = "UNASSIGNED";

    /// <summary>A proxy delivers the messages.</summary>
    public const string Active = "ACTIVE";

    /// <summary>The endpoint or the topic is unavailable. Delivery resumes automatically.</summary>
    public const string Paused = "PAUSED";

    /// <summary>The webhook's creator may not read the queue. Delivery resumes when that changes.</summary>
    public const string Unauthorized = "UNAUTHORIZED";

    /// <summary>The endpoint responded with 410. Delivery resumes when the webhook is set again.</summary>
    public const string Disabled = "DISABLED";
}
