namespace Platform.Storage.FileSystem;

/// <summary>Marks work that the whole node waits for. It must not call a log directory's disk (ADR 35).</summary>
public readonly ref struct NodeWideScope
{
    [ThreadStatic]
    private static string? current;

    private readonly string? _outer;

    private NodeWideScope(string? outer) => _outer = outer;

    /// <summary>True if the calling thread is inside a scope.</summary>
    public static bool IsActive => current is not null;

    /// <summary>Marks the calling thread until the result is disposed. A violation reports the name.</summary>
    public static NodeWideScope Enter(string name)
    {
        var scope = new NodeWideScope(current);
        current = name;
        return scope;
    }

    public void Dispose() => current = _outer;

    internal static void CheckDiskCall()
    {
        if (Invariant.ChecksAll && current is { } name)
            Invariant.Fail($"The node-wide task '{name}' called the disk of a log directory.");
    }
}
