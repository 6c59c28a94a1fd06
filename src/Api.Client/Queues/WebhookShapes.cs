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
