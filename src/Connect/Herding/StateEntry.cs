namespace Platform.Connect.Herding;

/// <summary>A record of an internal topic.</summary>
/// <param name="Key">The key.</param>
/// <param name="Value">JSON, or null for a tombstone.</param>
/// <param name="Annotation">What Platform stores in addition. It is a record header, so that Apache Kafka's workers can read the topic.</param>
internal readonly record struct StateEntry(string Key, string? Value, string? Annotation = null);
