using System.Text;

namespace Platform.Connect.Java;

/// <summary>
/// Compiles, prints and reads Java's date patterns in the locale en-US. A subclass has the rules of one dialect:
/// its letters, its zones, and the values that it accepts.
/// </summary>
internal abstract class DatePattern
{
    private const int MaxNesting = 16;
    private const long NanosecondsPerMillisecond = 1_000_000;

    private readonly bool _isJavaTime;
    private readonly Func<char, int, PatternElement> _field;

    /// <param name="pattern">The pattern.</param>
    /// <param name="isJavaTime">True for DateTimeFormatter, and false for SimpleDateFormat.</param>
    /// <param name="field">Converts a letter and its count to a field.</param>
    /// <exception cref="FormatException">The pattern is invalid.</exception>
    protected DatePattern(string pattern, bool isJavaTime, Func<char, int, PatternElement> field)
    {
        _isJavaTime = isJavaTime;
        _field = field;
        var position = 0;
        Elements = ParseSection(pattern, ref position, 0);
    }

    protected PatternElement[] Elements { get; }

    /// <summary>The Sunday of the week that contains 1 January, in days since 1970.</summary>
    protected long FirstWeekOf(long year)
    {
        var newYear = JavaCalendar.ToDays(year, 1, 1, _isJavaTime);
        return newYear - JavaCalendar.DayOfWeek(newYear);
    }

    protected string Print(PatternElement[] elements, long localMilliseconds, Func<PatternElement, string> zoneText)
    {
        var (days, time) = JavaDate.Split(localMilliseconds);
        var date = JavaCalendar.FromDays(days, _isJavaTime);
        var text = new StringBuilder();
        foreach (var element in elements)
        {
            if (element.Optional is { } section)
                text.Append(Print(section, localMilliseconds, zoneText));
            else if (element.Text is { } literal)
                text.Append(literal);
            else if (element.IsZone)
                text.Append(zoneText(element));
            else if (element.Names is { } names)
                text.Append(names[NumberOf(element, days, date, time) - 1]);
            else
                AppendNumber(text, element, NumberOf(element, days, date, time));
        }
        return text.ToString();
    }

    protected bool TryRead(ref DateReader reader, PatternElement[] elements)
    {
        for (var index = 0; index < elements.Length; index++)
        {
            if (elements[index].Optional is { } section)
                ReadOptional(ref reader, section);
            else if (!TryRead(ref reader, elements[index], elements.AsSpan(index + 1)))
                return false;
        }
        return true;
    }

    protected abstract bool TryReadNumber(
        ref DateReader reader, PatternElement field, scoped ReadOnlySpan<PatternElement> following);

    protected abstract bool TryReadZone(ref DateReader reader, PatternElement field);

    private void ReadOptional(ref DateReader reader, PatternElement[] section)
    {
        var attempt = reader;
        if (TryRead(ref attempt, section))
            reader = attempt;
    }

    private bool TryRead(ref DateReader reader, PatternElement element, scoped ReadOnlySpan<PatternElement> following)
    {
        if (element.Text is { } literal)
            return reader.TryTake(literal, _isJavaTime ? StringComparison.OrdinalIgnoreCase : StringComparison.Ordinal);
        if (!_isJavaTime)
            reader.Rest = reader.Rest.TrimStart(" \t");
        if (element.IsZone)
            return TryReadZone(ref reader, element);
        if (element.Names is null)
            return TryReadNumber(ref reader, element, following);
        var names = element.AcceptedNames ?? element.Names;
        for (var index = 0; index < names.Length; index++)
        {
            if (!reader.TryTake(names[index]))
                continue;
            reader[element.Letter] = (index % element.Names.Length) + 1;
            return true;
        }
        return false;
    }

    private void AppendNumber(StringBuilder text, PatternElement field, long number)
    {
        if (field is { Letter: 'y' or 'u' or 'Y', Count: 2 })
            number = (_isJavaTime ? Math.Abs(number) : number) % 100;
        if (number < 0)
            text.Append('-');
        Span<char> digits = stackalloc char[20];
        Math.Abs(number).TryFormat(digits, out var length, default, CultureInfo.InvariantCulture);
        text.Append('0', Math.Max(0, field.Count - length)).Append(digits[..length]);
    }

    private long NumberOf(PatternElement field, long days, JavaCalendar date, TimeOnly time) => field.Letter switch
    {
        'G' => date.Year > 0 ? 2 : 1,
        'y' => date.YearOfEra,
        'u' => date.Year,
        'Y' => WeekYear(days, date),
        'Q' or 'q' => (date.Month + 2) / 3,
        'M' => date.Month,
        'w' => ((days - FirstWeekOf(WeekYear(days, date))) / 7) + 1,
        'W' => (date.Day + 12 - JavaCalendar.DayOfWeek(days)) / 7,
        'F' => (date.Day + 6) / 7,
        'd' => date.Day,
        'D' => days - JavaCalendar.ToDays(date.Year, 1, 1, _isJavaTime) + 1,
        'E' => JavaCalendar.DayOfWeek(days - 1) + 1,
        'e' or 'c' => JavaCalendar.DayOfWeek(days) + 1,
        'a' => (time.Hour / 12) + 1,
        'h' => ((time.Hour + 11) % 12) + 1,
        'K' => time.Hour % 12,
        'k' => ((time.Hour + 23) % 24) + 1,
        'H' => time.Hour,
        'm' => time.Minute,
        's' => time.Second,
        'S' => time.Millisecond * (long)Math.Pow(10, field.Count) / 1000,
        'A' => time.Ticks / TimeSpan.TicksPerMillisecond,
        'N' => time.Ticks * TimeSpan.NanosecondsPerTick,
        'n' => time.Millisecond * NanosecondsPerMillisecond,
        _ => time.Millisecond,
    };

    private long WeekYear(long days, JavaCalendar date) => date.Year + (days >= FirstWeekOf(date.Year + 1) ? 1 : 0);

    private PatternElement[] ParseSection(string pattern, ref int position, int depth)
    {
        var elements = new List<PatternElement>();
        while (position < pattern.Length)
        {
            var character = pattern[position++];
            if (character == ']' && depth > 0)
                break;
            if (_isJavaTime && (character is ']' or '{' or '}' or '#' || (character == '[' && depth == MaxNesting)))
                throw new FormatException($"'{character}' is not allowed at position {position}");
            if (_isJavaTime && character == '[')
                elements.Add(new() { Optional = ParseSection(pattern, ref position, depth + 1) });
            else if (char.IsAsciiLetter(character))
                elements.Add(ParseField(pattern, ref position, character));
            else
                elements.Add(new() { Text = character == '\'' ? ParseQuoted(pattern, ref position) : $"{character}" });
        }
        return [.. elements];
    }

    private PatternElement ParseField(string pattern, ref int position, char letter)
    {
        var count = 1;
        for (; position < pattern.Length && pattern[position] == letter; position++)
            count++;
        return _field(letter, count);
    }

    private string ParseQuoted(string pattern, ref int position)
    {
        // Four quotes are two literal ones in SimpleDateFormat, and one in DateTimeFormatter.
        if (!_isJavaTime && pattern.AsSpan(position).StartsWith('\''))
            return pattern[position++].ToString();
        var text = new StringBuilder();
        while (position < pattern.Length)
        {
            var character = pattern[position++];
            if (character != '\'')
                text.Append(character);
            else if (position < pattern.Length && pattern[position] == '\'')
                text.Append(pattern[position++]);
            else
                return text.Length == 0 ? "'" : text.ToString();
        }
        throw new FormatException("a quote is not closed");
    }
}
