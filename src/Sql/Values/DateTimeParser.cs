using NodaTime;

namespace Platform.Sql.Values;

/// <summary>Reads the fields of one text for <see cref="JavaDateTimeFormat"/>. Names and literal text match in any case.</summary>
internal struct DateTimeParser(string text)
{
    private const int MaxZoneLength = 40;
    private const int MaxAdjacentDigits = 100;

    private long _year = 1970;
    private long _month = 1;
    private long _day = 1;
    private long? _dayOfYear;
    private long? _weekYear;
    private long? _week;
    private IsoDayOfWeek _dayOfWeek;
    private bool _hasYear;
    private bool _isBeforeCommonEra;
    private long? _hourOfDay;
    private long _hourOfHalfDay;
    private bool _isAfternoon;
    private long _minute;
    private long _second;
    private long _nanoseconds;

    public int Position { get; private set; }

    public DateTimeZone? Zone { get; private set; }

    public readonly bool IsAtEnd => Position == text.Length;

    public bool TryRead(PatternElement[] elements)
    {
        for (var index = 0; index < elements.Length; index++)
        {
            if (!TryRead(elements[index], elements.AsSpan(index + 1)))
                return false;
        }
        return true;
    }

    /// <exception cref="ArgumentOutOfRangeException">A field is out of range.</exception>
    public readonly LocalDateTime ToLocalDateTime()
    {
        var hour = _hourOfDay ?? (_hourOfHalfDay + (_isAfternoon ? 12 : 0));
        if (hour == 24 && _minute == 0 && _second == 0 && _nanoseconds == 0)
            return ToDate().PlusDays(1).AtMidnight();
        ArgumentOutOfRangeException.ThrowIfGreaterThanOrEqual(_nanoseconds, NodaConstants.NanosecondsPerDay);
        return ToDate().At(new LocalTime((int)hour, (int)_minute, (int)_second).PlusNanoseconds(_nanoseconds));
    }

    private readonly LocalDate ToDate()
    {
        if (_weekYear is { } weekYear && _week is { } week && _dayOfWeek != IsoDayOfWeek.None)
            return JavaDateTimeFormat.Weeks.GetLocalDate(checked((int)weekYear), (int)week, _dayOfWeek, CalendarSystem.Iso);
        var yearOfEra = _hasYear ? _year : _weekYear ?? _year;
        var year = checked((int)(_isBeforeCommonEra ? 1 - yearOfEra : yearOfEra));
        if (_dayOfYear is { } dayOfYear)
        {
            ArgumentOutOfRangeException.ThrowIfZero(dayOfYear);
            ArgumentOutOfRangeException.ThrowIfGreaterThan(dayOfYear, CalendarSystem.Iso.GetDaysInYear(year));
            return new LocalDate(year, 1, 1).PlusDays((int)dayOfYear - 1);
        }
        // Java's default resolver turns February 30 into the last day of February.
        ArgumentOutOfRangeException.ThrowIfGreaterThan(_day, 31);
        return new LocalDate(year, (int)_month, Math.Min((int)_day, CalendarSystem.Iso.GetDaysInMonth(year, (int)_month)));
    }

    private bool TryRead(PatternElement element, ReadOnlySpan<PatternElement> following)
    {
        if (element.Text is { } literal)
            return TryTake(literal);
        if (element.Optional is { } section)
        {
            var attempt = this;
            if (attempt.TryRead(section))
                this = attempt;
            return true;
        }
        if (element.IsZone)
            return element.Letter is 'V' or 'z' ? TryReadZoneName() : TryReadOffset(element);
        if (element.Names is not { } names)
            return TryReadNumber(element, following);
        for (var index = 0; index < names.Length; index++)
        {
            if (TryTake(names[index]))
                return TrySet(element, index + 1);
        }
        return false;
    }

    private bool TryTake(string expected)
    {
        if (!text.AsSpan(Position).StartsWith(expected, StringComparison.OrdinalIgnoreCase))
            return false;
        Position += expected.Length;
        return true;
    }

    private readonly int CountDigits()
    {
        var ahead = text.AsSpan(Position, Math.Min(text.Length - Position, MaxAdjacentDigits));
        var count = ahead.IndexOfAnyExceptInRange('0', '9');
        return count < 0 ? ahead.Length : count;
    }

    private bool TryReadNumber(PatternElement element, ReadOnlySpan<PatternElement> following)
    {
        var isNegative = element.Letter == 'u' && TryTake("-");
        // In a pattern such as yyyyMMdd, a field of variable width leaves digits for the fields after it.
        var reserved = 0;
        for (var index = 0; index < following.Length && following[index].IsNumber && reserved < MaxAdjacentDigits; index++)
            reserved += following[index].Count;
        var length = Math.Clamp(CountDigits() - reserved, element.Count, element.MaxDigits);
        if (length > CountDigits() || !long.TryParse(text.AsSpan(Position, length), CultureInfo.InvariantCulture, out var number))
            return false;
        Position += length;
        return TrySet(element, isNegative ? -number : number);
    }

    private bool TrySet(PatternElement element, long number)
    {
        switch (element.Letter)
        {
            case 'y' or 'u':
                _year = element.Count == 2 ? 2000 + number : number;
                _hasYear = true;
                break;
            case 'Y':
                _weekYear = element.Count == 2 ? 2000 + number : number;
                break;
            case 'G':
                _isBeforeCommonEra = number == 1;
                break;
            case 'M' or 'L':
                _month = number;
                break;
            case 'w':
                _week = number;
                break;
            case 'd':
                _day = number;
                break;
            case 'D':
                _dayOfYear = number;
                break;
            case 'E' or 'e' or 'c':
                _dayOfWeek = (IsoDayOfWeek)(element.Names is null ? ((number + 5) % 7) + 1 : number);
                return number is >= 1 and <= 7;
            default:
                return TrySetTime(element, number);
        }
        return true;
    }

    private bool TrySetTime(PatternElement element, long number)
    {
        switch (element.Letter)
        {
            case 'a':
                _isAfternoon = number == 2;
                break;
            case 'h' or 'K':
                _hourOfHalfDay = number % 12;
                return number <= (element.Letter == 'h' ? 12 : 11);
            case 'H' or 'k':
                _hourOfDay = element.Letter == 'k' && number == 24 ? 0 : number;
                break;
            case 'm':
                _minute = number;
                break;
            case 's':
                _second = number;
                break;
            case 'S':
                _nanoseconds = number * (long)Math.Pow(10, 9 - element.Count);
                break;
            case 'n' or 'N':
                _nanoseconds = number;
                break;
            case 'A':
                _nanoseconds = number * NodaConstants.NanosecondsPerMillisecond;
                return number < SqlTimes.MillisecondsPerDay;
        }
        return true;
    }

    private bool TryReadOffset(PatternElement element)
    {
        var hasPrefix = element is { Letter: 'O' } or { Letter: 'Z', Count: 4 };
        if (hasPrefix && !TryTake("GMT"))
            return false;
        var start = Position;
        if (!TryTake("+") && !TryTake("-"))
        {
            Zone = DateTimeZone.Utc;
            return hasPrefix || TryTake("Z");
        }
        Position += Math.Min(CountDigits(), 6);
        while (Position - start < "+hh:mm:".Length && Position + 2 < text.Length && text[Position] == ':' && char.IsAsciiDigit(text[Position + 1]))
            Position += 3;
        var offset = text[start..Position];
        Zone = TimeZones.Find(offset.IndexOf(':', StringComparison.Ordinal) == 2 ? offset.Insert(1, "0") : offset);
        return Zone is not null;
    }

    // Takes the longest text that names a zone.
    private bool TryReadZoneName()
    {
        var length = 0;
        while (Position + length < text.Length && length < MaxZoneLength && IsZoneCharacter(text[Position + length]))
            length++;
        for (; length > 0; length--)
        {
            Zone = TimeZones.FindByName(text.Substring(Position, length));
            if (Zone is null)
                continue;
            Position += length;
            return true;
        }
        return false;
    }

    private static bool IsZoneCharacter(char character) => char.IsAsciiLetterOrDigit(character) || character is '/' or '_' or '+' or '-' or ':';
}
