namespace Platform.Dashboard.Shared;

/// <summary>Builds the options of a <see cref="SelectBox"/>.</summary>
internal static class SelectOptions
{
    /// <summary>Options that display their own value. The empty value is omitted, because it stands for "all" or "none".</summary>
    public static IEnumerable<(string Value, string Text)> Of(IEnumerable<string> values) =>
        values.Where(static value => value.Length > 0).Select(static value => (value, value));

    /// <summary>Options of a list filter: one for all rows, then each value with its row count. The selected value stays even if no row has it.</summary>
    public static IEnumerable<(string Value, string Text)> Counted(string all, IEnumerable<string> valuesOfRows, string? selected)
    {
        var counts = valuesOfRows.CountBy(static value => value).ToDictionary();
        counts.TryAdd(selected ?? "", 0);
        counts.Remove("");
        return counts.OrderBy(static entry => entry.Key, StringComparer.Ordinal)
            .Select(static entry => (entry.Key, $"{entry.Key} ({Fmt.Count(entry.Value)})")).Prepend(("", all));
    }
}
