namespace Platform.Testing;

/// <summary>Each test is in exactly one tier, which follows from its attributes.</summary>
[Flags]
public enum Tier
{
    /// <summary>Needs only the .NET SDK.</summary>
    Sdk = 1,

    /// <summary>Has a <see cref="RequiresAttribute"/> for an outside program.</summary>
    Programs = 2,

    /// <summary>Has the trait Suite=Slow.</summary>
    Slow = 4,

    /// <summary>Has the trait Suite=Long.</summary>
    Long = 8,

    All = Sdk | Programs | Slow | Long,
}
