namespace Platform.Operations.Monitoring;

/// <summary>Decides which entries a full audit log drops, on a node and in the dashboard.</summary>
internal static class AuditRetention
{
    /// <summary>
    /// The oldest entries of the principals that have the most, and within a principal those of its busiest sources.
    /// A flood therefore displaces its own entries. A tenth of the capacity is freed, so that this runs rarely.
    /// </summary>
    public static IEnumerable<T> Surplus<T, TSource>(
        IEnumerable<T> newestFirst, int capacity, Func<T, string> principal, Func<T, TSource> source) =>
        Interleave(newestFirst.GroupBy(principal).Select(entries => Interleave(entries.GroupBy(source))))
            .Skip(capacity - (capacity / 10));

    private static IEnumerable<T> Interleave<T>(IEnumerable<IEnumerable<T>> groups) =>
        groups.SelectMany(group => group.Index()).OrderBy(entry => entry.Index).Select(entry => entry.Item);
}
