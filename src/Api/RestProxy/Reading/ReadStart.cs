using Platform.Api.Http;
using Platform.Client.Admin;
using Platform.Client.Configuration;
using Platform.Client.Consuming;

namespace Platform.Api.RestProxy.Reading;

/// <summary>Where a read begins.</summary>
/// <param name="Position">The next offsets of a reader that continues.</param>
/// <param name="Place">The start of the partitions that the position lacks.</param>
/// <param name="Offset">One offset for all partitions, instead of a place.</param>
internal sealed record ReadStart(PositionVector? Position, OffsetSpec? Place, long? Offset)
{
    /// <summary>Null for the proxy's <c>consumer.isolation.level</c>.</summary>
    public IsolationLevel? IsolationLevel { get; init; }

    /// <summary>Whether the read continues at the log start offset, instead of failing, if its records no longer exist.</summary>
    public bool SkipsMissing { get; init; }

    /// <summary>Returns null for no value.</summary>
    /// <exception cref="ProblemException">422.</exception>
    public static IsolationLevel? ParseIsolationLevel(string name, string? text)
    {
        if (string.IsNullOrEmpty(text))
            return null;
        if (PropertyReader.AreSameChoice(text, "read_committed"))
            return Client.Consuming.IsolationLevel.ReadCommitted;
        return PropertyReader.AreSameChoice(text, "read_uncommitted")
            ? Client.Consuming.IsolationLevel.ReadUncommitted
            : throw ProblemException.Invalid($"{name} '{text}': use read_committed or read_uncommitted.");
    }
}
