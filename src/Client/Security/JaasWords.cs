using System.Globalization;
using System.Text;

namespace Platform.Client.Security;

/// <summary>Cuts JAAS text into words, quoted values and signs, as Java does.</summary>
internal sealed class JaasWords(string text)
{
    private int _position;

    /// <summary>True when nothing but blanks and comments is left.</summary>
    public bool IsAtEnd
    {
        get
        {
            SkipBlanks();
            return _position == text.Length;
        }
    }

    /// <summary>Offset of the next character to read.</summary>
    public int Position => _position;

    /// <summary>The text that was read since <paramref name="start"/>.</summary>
    public string TextSince(int start) => text[start.._position];

    /// <summary>Skips a context of a JAAS file up to and including its closing brace.</summary>
    public void SkipContext()
    {
        while (!TryTake('}'))
        {
            if (IsAtEnd)
                throw Expected("'}'");
            if (Next is '"' or '\'')
                TakeQuoted("an option");
            else
                _position++;
        }
    }

    private char Next => IsAtEnd ? '\0' : text[_position];

    /// <summary>Takes a sign if it comes next.</summary>
    public bool TryTake(char sign)
    {
        if (IsAtEnd || text[_position] != sign)
            return false;
        _position++;
        return true;
    }

    /// <summary>Takes a sign that must come next.</summary>
    public void Expect(char sign)
    {
        if (!TryTake(sign))
            throw Expected($"'{sign}'");
    }

    /// <summary>Takes a name, or a value without quotes.</summary>
    public string TakeWord(string expected)
    {
        if (!IsFirstOfWord(Next))
            throw Expected(expected);
        var start = _position;
        while (_position < text.Length && IsInWord(text[_position]))
            _position++;
        return text[start.._position];
    }

    /// <summary>Takes the value of an option.</summary>
    public string TakeValue(string option)
    {
        if (Next is '"' or '\'')
            return TakeQuoted(option);
        var word = IsFirstOfWord(Next) ? TakeWord(option) : "";
        // Java would take a/b for a, and go on with a comment.
        var isWhole = _position == text.Length || text[_position] == ';' || char.IsWhiteSpace(text[_position]);
        return word.Length > 0 && isWhole ? word : throw new FormatException($"the value of {option} needs quotes: {option}=\"...\"");
    }

    private string TakeQuoted(string option)
    {
        var quote = text[_position++];
        var value = new StringBuilder();
        while (_position < text.Length && text[_position] is not '\n' && text[_position] != quote)
            value.Append(text[_position] == '\\' ? TakeEscaped() : text[_position++]);
        if (_position == text.Length || text[_position++] != quote)
            throw new FormatException($"the value of {option} has no closing {quote}");
        return value.ToString();
    }

    private char TakeEscaped()
    {
        if (++_position == text.Length)
            return '\\';
        var digits = text.AsSpan(_position, Math.Min(text[_position] <= '3' ? 3 : 2, text.Length - _position));
        var octal = digits.IndexOfAnyExceptInRange('0', '7') is var end and >= 0 ? digits[..end] : digits;
        if (octal.Length == 0)
            return text[_position++] switch { 'n' => '\n', 't' => '\t', 'r' => '\r', 'f' => '\f', 'b' => '\b', 'a' => '\a', 'v' => '\v', var other => other };
        _position += octal.Length;
        return (char)octal.ToString().Aggregate(0, (number, digit) => (number * 8) + (digit - '0'));
    }

    private void SkipBlanks()
    {
        while (_position < text.Length)
            if (char.IsWhiteSpace(text[_position]) || text[_position] == '\uFEFF')
                _position++;
            else if (StartsWith("//"))
                SkipPast("\n");
            else if (StartsWith("/*"))
                SkipPast("*/");
            else
                return;
    }

    private bool StartsWith(string sign) => string.CompareOrdinal(text, _position, sign, 0, sign.Length) == 0;

    private void SkipPast(string sign) =>
        _position = text.IndexOf(sign, _position, StringComparison.Ordinal) is var end and >= 0 ? end + sign.Length : text.Length;

    private FormatException Expected(string what) => new(_position == text.Length
        ? $"JAAS text ends too early: {what} is missing (an entry ends with a semicolon)"
        : $"invalid JAAS text: expected {what} at character {(_position + 1).ToString(CultureInfo.InvariantCulture)}");

    private static bool IsFirstOfWord(char character) => char.IsLetter(character) || character is '_' or '$';

    private static bool IsInWord(char character) => IsFirstOfWord(character) || char.IsAsciiDigit(character) || character is '.' or '-';
}
