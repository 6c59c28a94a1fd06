using Platform.Sql.Types;

namespace Platform.Sql.Values;

/// <summary>Limits on what an expression may create from one row. An expression that exceeds one fails for that row.</summary>
internal static class EvaluationLimits
{
    /// <summary>Characters of a STRING, or bytes of a BYTES value.</summary>
    public const int MaxLength = 16 * 1024 * 1024;

    /// <summary>Items of an array, including those of the arrays inside it for CUBE_EXPLODE.</summary>
    public const int MaxItems = 1_000_000;

    private const int MaxQuotedLength = 60;

    public static void CheckLength(long length)
    {
        if (length > MaxLength)
            throw new EvaluationException($"The result would be longer than the limit of {MaxLength} characters or bytes.");
    }

    public static void CheckItems(long count)
    {
        if (count > MaxItems)
            throw new EvaluationException($"The result would have more items than the limit of {MaxItems}.");
    }

    /// <summary>Quotes the start of a text for an error message.</summary>
    public static string Quote(string text) => text.Length <= MaxQuotedLength ? $"'{text}'" : $"'{text[..MaxQuotedLength]}...'";
}
