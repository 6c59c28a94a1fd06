using Platform.Protocol;

namespace Platform.Sql.Types;

internal static class Spelling
{
    /// <summary>Returns the candidate that the word is most likely a misspelling of, or null. Case is ignored.</summary>
    public static string? Nearest(string word, IEnumerable<string> candidates)
    {
        // Almost any two short words are one or two edits apart.
        var limit = word.Length switch { < 3 => 0, < 7 => 1, _ => 2 };
        return EditDistance.Nearest(word.ToUpperInvariant(), candidates, limit, static (upper, candidate) =>
            EditDistance.Between(upper, candidate.ToUpperInvariant(), isSwapOneEdit: true));
    }
}
