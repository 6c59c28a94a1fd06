namespace Platform.Serialization.Registry;

/// <summary>A schema registry that speaks Confluent's HTTP API, and how long to wait for it.</summary>
/// <param name="Address">Tells its address, or null while it has none: it may start together with the console. A user and password in it
/// are sent as basic authentication.</param>
public sealed record SchemaRegistryOptions(Func<Uri?> Address)
{
    /// <summary>How long a person waits for a schema at most.</summary>
    public TimeSpan Patience { get; init; } = TimeSpan.FromSeconds(2);

    /// <summary>After a failure: how long records are shown raw before the registry is asked again.</summary>
    public TimeSpan Pause { get; init; } = TimeSpan.FromSeconds(15);

    /// <summary>The clock; tests put a manual one here.</summary>
    public TimeProvider TimeProvider { get; init; } = TimeProvider.System;
}
