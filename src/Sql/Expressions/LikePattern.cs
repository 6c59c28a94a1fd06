using Platform.Sql.Types;
using Platform.Sql.Values;

namespace Platform.Sql.Expressions;

/// <summary>A pattern of LIKE, in which % matches any text and _ matches one character.</summary>
internal sealed class LikePattern
{
    /// <summary>The characters that one match may compare. The worst case is the length of the text times that of the pattern.</summary>
    private const long MaxSteps = 100_000_000;

    private const int AnyText = -1;
    private const int AnyCharacter = -2;

    /// <summary>The characters to match, and the two wildcards.</summary>
    private readonly int[] _elements;

    private LikePattern(string pattern, char? escape)
    {
        var elements = new List<int>(pattern.Length);
        for (var index = 0; index < pattern.Length; index++)
        {
            if (pattern[index] == escape && index + 1 < pattern.Length)
                elements.Add(pattern[++index]);
            else
                elements.Add(pattern[index] switch { '%' => AnyText, '_' => AnyCharacter, var character => character });
        }
        _elements = [.. elements];
    }

    public static Operand Compile(Operand text, Operand pattern, char? escape)
    {
        if (text.Type != SqlType.String || pattern.Type != SqlType.String)
            throw new SqlException($"LIKE needs two strings, but the operands are {text.Type} and {pattern.Type}. Add a CAST.");
        var constant = pattern.IsLiteral ? new LikePattern(pattern.LiteralValue.AsString(), escape) : null;
        return new Operand(SqlType.Boolean, row =>
        {
            if (text.Evaluate(row) is not { IsNull: false } value || pattern.Evaluate(row) is not { IsNull: false } source)
                return Value.Null;
            return (constant ?? new LikePattern(source.AsString(), escape)).Matches(value.AsString());
        });
    }

    // After a mismatch, only the most recent % has to take one more character.
    private bool Matches(string text)
    {
        var element = 0;
        var position = 0;
        var retryElement = -1;
        var retryPosition = 0;
        for (var steps = 0L; position < text.Length; steps++)
        {
            if (steps > MaxSteps)
                throw new EvaluationException($"LIKE needed more than the limit of {MaxSteps} steps. Use a shorter pattern.");
            int? expected = element < _elements.Length ? _elements[element++] : null;
            if (expected == AnyText)
            {
                retryElement = element;
                retryPosition = position;
            }
            else if (expected == AnyCharacter || expected == text[position])
            {
                position += expected == AnyCharacter && char.IsSurrogatePair(text, position) ? 2 : 1;
            }
            else if (retryElement >= 0)
            {
                element = retryElement;
                position = ++retryPosition;
            }
            else
            {
                return false;
            }
        }
        return !_elements.AsSpan(element).ContainsAnyExcept(AnyText);
    }
}
