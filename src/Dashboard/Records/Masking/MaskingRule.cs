using System.IO.Enumeration;

namespace Platform.Dashboard.Records.Masking;

/// <summary>What happens to a field that is masked.</summary>
public enum MaskAction
{
    /// <summary>Its place is taken by a fixed text.</summary>
    Replace,
    /// <summary>It is left out.</summary>
    Remove,
    /// <summary>Only its last characters stay.</summary>
    KeepLast,
}

/// <summary>
/// A field that nobody sees in the console, written as <c>orders-* value.card.number last 4</c>. Search, columns and export meet it
/// masked, too: otherwise a filter would find out what it holds.
/// </summary>
/// <param name="Topics">Names of topics; <c>*</c> stands for any letters.</param>
/// <param name="Field">The field.</param>
/// <param name="Action">What happens to it.</param>
/// <param name="Keep">With <see cref="MaskAction.KeepLast"/>: how many characters stay.</param>
public sealed record MaskingRule(string Topics, FieldPath Field, MaskAction Action, int Keep = 0)
{
    /// <summary>What stands in the place of what is hidden.</summary>
    public const string Hidden = "•••";

    private const string Expected = "expected a topic pattern, a field and an action (replace, remove or last N), such as: orders-* value.card.number last 4";

    /// <summary>True when the rule is about this topic.</summary>
    public bool Covers(string topic) => FileSystemName.MatchesSimpleExpression(Topics, topic, ignoreCase: false);

    /// <summary>Also true for a dead-letter topic, whose name does not tell which topic's records it holds.</summary>
    public bool MayCoverRecordsOf(string topic) => Covers(topic) || IsDeadLetterTopic(topic);

    /// <summary>Whether the name has the prefix that queues and share groups use for dead-letter topics.</summary>
    public static bool IsDeadLetterTopic(string topic) => topic.StartsWith("dlq.", StringComparison.Ordinal);

    /// <summary>Reads a rule.</summary>
    /// <exception cref="InputException">It is none.</exception>
    public static MaskingRule Parse(string text)
    {
        var parts = text.Trim().Split(' ', 3, StringSplitOptions.RemoveEmptyEntries | StringSplitOptions.TrimEntries);
        if (parts.Length < 3)
            throw new InputException(Expected, text.Length);
        // Names of fields may hold blanks, in quotes.
        var position = text.IndexOf(parts[1], text.IndexOf(parts[0], StringComparison.Ordinal) + parts[0].Length, StringComparison.Ordinal);
        var field = FieldPath.Read(text, ref position);
        return text[position..].Split(' ', StringSplitOptions.RemoveEmptyEntries) switch
        {
            ["replace"] => new MaskingRule(parts[0], field, MaskAction.Replace),
            ["remove"] => new MaskingRule(parts[0], field, MaskAction.Remove),
            ["last", var count] when int.TryParse(count, NumberStyles.None, CultureInfo.InvariantCulture, out var keep) =>
                new MaskingRule(parts[0], field, MaskAction.KeepLast, keep),
            _ => throw new InputException(Expected, position),
        };
    }

    /// <summary>What is shown of a text.</summary>
    internal string Mask(string text)
    {
        var letters = text.EnumerateRunes().Count();
        return Action == MaskAction.KeepLast && letters > Keep
            ? Hidden + string.Concat(text.EnumerateRunes().Skip(letters - Keep)) : Hidden;
    }
}
