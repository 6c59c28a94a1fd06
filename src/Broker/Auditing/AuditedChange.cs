using Platform.Broker.Security;

namespace Platform.Broker.Auditing;

/// <summary>One item of an admin request. Its texts must not contain secrets.</summary>
/// <param name="Key">Finds the item's <see cref="ChangeOutcome"/> in the response.</param>
/// <param name="Operation">The change, such as "delete the topic".</param>
/// <param name="Resource">The name of the resource; empty for the cluster.</param>
/// <param name="Details">The requested values.</param>
/// <param name="ToRead">The permission that describes the resource, and therefore also reads the entry.</param>
/// <param name="Topic">For the offsets of a group, the topic. The reader needs Describe on it too.</param>
internal sealed record AuditedChange(
    object Key, string Operation, string Resource, string Details, Needed ToRead, string? Topic = null);

/// <summary>The result of one item. It has no error message, because a message can quote a rejected secret.</summary>
/// <param name="Key">The key of the item, or <see cref="Whole"/>.</param>
/// <param name="Error">The error code in the response.</param>
/// <param name="Details">Details that only the response has, such as the id of a new token.</param>
internal sealed record ChangeOutcome(object Key, ErrorCode Error, string? Details = null)
{
    /// <summary>The key of a response's top-level error.</summary>
    public static readonly object Whole = new();
}
