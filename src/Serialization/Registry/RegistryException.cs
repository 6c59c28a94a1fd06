namespace Platform.Serialization.Registry;

/// <summary>A schema cannot be had. The message is for the person who looks at the record.</summary>
internal sealed class RegistryException(string message, Exception? inner = null) : Exception(message, inner)
{
    /// <summary>The registry answered that it has no such schema, so that asking for others makes sense.</summary>
    public bool IsNotFound { get; init; }

    /// <summary>The registry's number for what is wrong, such as 40401; 0 without one.</summary>
    public int Code { get; init; }

    /// <summary>What is wrong in the registry's own words; empty without any.</summary>
    public string Reason { get; init; } = "";
}
