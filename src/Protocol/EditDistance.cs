namespace Platform.Protocol;

/// <summary>Measures how far a misspelled name is from a known one.</summary>
internal static class EditDistance
{
    /// <summary>Returns the first of the nearest candidates, or null if all need more edits than allowed.</summary>
    public static string? Nearest(string name, IEnumerable<string> candidates, int maxEdits,
        Func<string, string, int>? distance = null) => (
        from candidate in candidates
        where Math.Abs(candidate.Length - name.Length) <= maxEdits
        let edits = distance?.Invoke(name, candidate) ?? Between(name, candidate)
        where edits <= maxEdits
        orderby edits
        select candidate).FirstOrDefault();

    /// <summary>Counts inserted, removed and replaced characters. Swapped neighbors are two edits, unless <paramref name="isSwapOneEdit"/>.</summary>
    public static int Between(string left, string right, bool isSwapOneEdit = false)
    {
        var beforePrevious = new int[right.Length + 1];
        var previous = Enumerable.Range(0, right.Length + 1).ToArray();
        var current = new int[right.Length + 1];
        for (var row = 1; row <= left.Length; row++)
        {
            current[0] = row;
            for (var column = 1; column <= right.Length; column++)
            {
                var replaced = previous[column - 1] + (left[row - 1] == right[column - 1] ? 0 : 1);
                current[column] = Math.Min(replaced, Math.Min(previous[column], current[column - 1]) + 1);
                if (isSwapOneEdit && row > 1 && column > 1 && left[row - 1] == right[column - 2] && left[row - 2] == right[column - 1])
                    current[column] = Math.Min(current[column], beforePrevious[column - 2] + 1);
            }
            (beforePrevious, previous, current) = (previous, current, beforePrevious);
        }
        return previous[right.Length];
    }
}
