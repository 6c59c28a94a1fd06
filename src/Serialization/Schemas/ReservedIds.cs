namespace Platform.Serialization.Schemas;

/// <summary>How a cluster link keeps a registry from assigning the ids of the link's source (ADR 43).</summary>
internal static class ReservedIds
{
    /// <summary>The soft-deleted subject of a context whose id is the last reserved one.</summary>
    public const string Subject = "_link-reserved-ids";
}
