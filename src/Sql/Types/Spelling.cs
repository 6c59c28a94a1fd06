namespace Platform.Sql.Types;

internal static class Spelling
{
    /// <summary>Returns the candidate that the word is most likely a misspelling of, or null. Case is ignored.</summary>
    public static string? Nearest(string word, IEnumerable<string> candidates)
    {
        // Almost any two short words are one or two edits apart.
        var limit = word.Length switch { < 3 => 0, < 7 => 1, _ => 2 };
        string? nearest = null;
        foreach (var candidate in candidates)
        {
            if (Math.Abs(candidate.Length - word.Length) > limit)
                continue;
            var distance = Distance(word.ToUpperInvariant(), candidate.ToUpperInvariant());
            if (distance > limit)
                continue;
            nearest = candidate;
            limit = distance - 1;
        }
        return nearest;
    }

    // Counts inserted, removed, replaced and swapped characters.
    private static int Distance(string left, string right)
    {
        var beforePrevious = new int[right.Length + 1];
        var previous = Enumerable.Range(0, right.Length + 1).ToArray();
        for (var row = 1; row <= left.Length; row++)
        {
            var current = new int[right.Length + 1];
            current[0] = row;
            for (var column = 1; column <= right.Length; column++)
            {
                var replaced = previous[column - 1] + (left[row - 1] == right[column - 1] ? 0 : 1);
                current[column] = Math.Min(replaced, Math.Min(previous[column], current[column - 1]) + 1);
                if (row > 1 && column > 1 && left[row - 1] == right[column - 2] && left[row - 2] == right[column - 1])
                    current[column] = Math.Min(current[column], beforePrevious[column - 2] + 1);
            }
            beforePrevious = previous;
            previous = current;
        }
        return previous[right.Length];
    }
}
