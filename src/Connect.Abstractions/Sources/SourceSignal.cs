namespace Platform.Connect;

/// <summary>A request to a running source connector, such as the start of an incremental snapshot.</summary>
/// <param name="Id">A unique id. A task stores the id of the last signal that it has applied in its offset.</param>
/// <param name="Json">The body of the REST request.</param>
internal sealed record SourceSignal(string Id, string Json)
{
    public const string Unsupported = "Only change capture connectors accept signals and take snapshots.";

    /// <summary>Returns the signal after the one with an id, or the first if the list has no such id.</summary>
    public static SourceSignal? After(IReadOnlyList<SourceSignal> signals, string? id)
    {
        SourceSignal? next = null;
        for (var index = signals.Count - 1; index >= 0 && signals[index].Id != id; index--)
            next = signals[index];
        return next;
    }
}

/// <summary>Describes an accepted signal, and lists the requested tables that the connector cannot read.</summary>
internal sealed record SignalEffect(string Message, IReadOnlyList<string> RejectedTables);
