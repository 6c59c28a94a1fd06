namespace Platform.Api.Queues;

/// <summary>The endpoint to which a queue pushes its messages.</summary>
/// <param name="Url">An http or https URL that the proxy's webhook.allowed.targets allows.</param>
/// <param name="Secret">The signing secret. By default, a webhook keeps its secret, and a new webhook gets one.</param>
/// <param name="MaxConcurrency">Requests that may be in flight at once.</param>
/// <param name="TimeoutMs">How long the endpoint may take to respond.</param>
public sealed record PutWebhookRequest(
    string Url, string? Secret = null, int? MaxConcurrency = null, int? TimeoutMs = null);

/// <summary>The configuration and the state of a webhook.</summary>
/// <param name="Url">The URL without its query, which can contain credentials.</param>
/// <param name="MaxConcurrency">Requests that may be in flight at once.</param>
/// <param name="TimeoutMs">How long the endpoint may take to respond.</param>
/// <param name="State">UNASSIGNED, ACTIVE, PAUSED, UNAUTHORIZED or DISABLED.</param>
/// <param name="Error">Why the webhook is not active.</param>
/// <param name="Secret">The signing secret, only in the response to the request that generated it.</param>
public sealed record WebhookDescription(
    string Url, int MaxConcurrency, int TimeoutMs, string State, string? Error = null, string? Secret = null);

/// <summary>The values of <see cref="WebhookDescription.State"/>.</summary>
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
