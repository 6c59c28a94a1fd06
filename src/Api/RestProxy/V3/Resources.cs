namespace Platform.Api.RestProxy.V3;

/// <summary>The URL and name of a resource.</summary>
/// <param name="Self">The URL of the resource.</param>
/// <param name="ResourceName">The Confluent resource name (CRN).</param>
internal sealed record ResourceMetadata(string Self, string ResourceName);

/// <summary>The URL of a list, and the URL of its next page or null.</summary>
internal sealed record ListMetadata(string Self, string? Next);

/// <summary>The URL of a related resource.</summary>
internal sealed record Relationship(string Related);

/// <summary>A list of resources, sorted by name or number.</summary>
internal sealed record ResourceList<T>(string Kind, ListMetadata Metadata, IReadOnlyList<T> Data);
