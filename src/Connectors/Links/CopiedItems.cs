namespace Platform.Connectors.Links;

/// <summary>What a link has written to the target, so that a later task notices when the source deletes it.</summary>
/// <param name="earlier">The items that the last task has stored.</param>
/// <param name="store">Writes all items durably.</param>
internal sealed class CopiedItems(
    IEnumerable<string> earlier, Func<IReadOnlyList<string>, CancellationToken, Task> store)
{
    public IReadOnlySet<string> Current { get; private set; } = earlier.ToHashSet();

    /// <summary>Call this before the change, so that no crash leaves an item that the link does not know.</summary>
    public async Task ReplaceAsync(IEnumerable<string> items, CancellationToken cancellation)
    {
        var latest = items.ToHashSet();
        if (latest.SetEquals(Current))
            return;
        await store([.. latest], cancellation);
        Current = latest;
    }
}
