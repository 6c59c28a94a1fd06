using System.Collections.Frozen;
using Platform.Sql.Types;

namespace Platform.Sql.Syntax;

/// <summary>The keywords that are names only in quotes. A test keeps this list equal to the grammar's.</summary>
internal static class ReservedWords
{
    public static FrozenSet<string> All { get; } = FrozenSet.Create(
        StringComparer.Ordinal,
        "AND", "ARRAY", "AS", "BETWEEN", "BY", "CASE", "CAST", "CREATE", "DISTINCT", "ELSE", "END", "FALSE", "FROM", "FULL", "GROUP", "HAVING", "IN", "INNER",
        "INSERT", "INTO", "IS", "JOIN", "LEFT", "LIKE", "LIMIT", "NOT", "NULL", "ON", "OR", "OUTER", "RIGHT", "SELECT", "THEN", "TRUE", "WHEN", "WHERE",
        "WINDOW", "WITH", "WITHIN");

    /// <summary>Returns the name as it is if it needs no quotes, and in quotes otherwise.</summary>
    public static string QuoteIfNeeded(string name)
    {
        var isPlain = name.Length > 0 && !char.IsAsciiDigit(name[0]) && !All.Contains(name)
            && name.All(character => char.IsAsciiLetterUpper(character) || char.IsAsciiDigit(character) || character == '_');
        return isPlain ? name : Identifiers.Quote(name);
    }
}
