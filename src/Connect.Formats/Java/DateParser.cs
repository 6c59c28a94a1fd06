namespace Platform.Connect.Java;

/// <summary>Parses one text for <see cref="SimpleDateFormat"/>.</summary>
internal ref struct DateParser(ReadOnlySpan<char> text, int currentYear)
{
    private const int YearsBack = 80;

    private static readonly DateTimeFormatInfo Names = DateTimeFormatInfo.InvariantInfo;
    private static readonly string[] Months = [.. Names.MonthNames[..12], .. Names.AbbreviatedMonthNames[..12]];
    private static readonly string[] Weekdays = [.. Names.DayNames, .. Names.AbbreviatedDayNames];

    // Other abbreviations are ambiguous, or their offsets have changed over time.
    private static readonly (string Name, int Hours)[] Zones =
    [
        ("Coordinated Universal Time", 0), ("UTC", 0), ("GMT", 0), ("WET", 0), ("WEST", 1), ("CET", 1), ("CEST", 2), ("EET", 2), ("EEST", 3), ("JST", 9),
        ("EST", -5), ("EDT", -4), ("CST", -6), ("CDT", -5), ("MST", -7), ("MDT", -6), ("PST", -8), ("PDT", -7),
    ];

    private ReadOnlySpan<char> _rest = text;
    private long _year = 1970;
    private long _month = 1;
    private long _day = 1;
    private long _week = 1;
    private long _weekday;
    private long _hour;
    private long _restOfDay;
    private bool _isBeforeChrist;
    private bool _isAfternoon;
    private bool _isHourOfDay;
    private bool _isWeekYear;

    /// <summary>The letter of the last field that selects a day: d, D, w, W or F.</summary>
    private char _dayField = 'd';

    public bool TryParse(List<DatePart> parts, out long milliseconds)
    {
        milliseconds = 0;
        for (var index = 0; index < parts.Count; index++)
        {
            var part = parts[index];
            var isAdjacent = index + 1 < parts.Count && parts[index + 1].IsNumber;
            if (!(part.IsLiteral ? Take(part.Letter) : ReadField(part, isAdjacent)))
                return false;
        }
        var hour = _isAfternoon && !_isHourOfDay ? _hour + 12 : _hour;
        var total = ((Int128)Days() * TimeSpan.MillisecondsPerDay) + (hour * TimeSpan.MillisecondsPerHour) + _restOfDay;
        milliseconds = (long)total;
        return total == milliseconds;
    }

    private readonly long Days()
    {
        var year = _isBeforeChrist ? 1 - _year : _year;
        if (_isWeekYear || _dayField == 'w')
            return SimpleDateFormat.FirstWeekOf(year) + ((_week - 1) * 7) + _weekday;
        var first = JavaCalendar.ToDays(year, _month, 1);
        return _dayField switch
        {
            'D' => JavaCalendar.ToDays(year, 1, _day),
            'W' => first - JavaCalendar.DayOfWeek(first) + ((_week - 1) * 7) + _weekday,
            'F' => first + JavaCalendar.FloorModulo(_weekday - JavaCalendar.DayOfWeek(first), 7) + ((_week - 1) * 7),
            _ => JavaCalendar.ToDays(year, _month, _day),
        };
    }

    private bool ReadField(DatePart part, bool isAdjacent)
    {
        _rest = _rest.TrimStart(" \t");
        if (!part.IsNumber)
            return ReadName(part);
        // The count limits the digits only if another number follows directly.
        if (isAdjacent && _rest.Length < part.Count)
            return false;
        var field = isAdjacent ? _rest[..part.Count] : _rest;
        var sign = field.StartsWith('-') ? 1 : 0;
        var length = field[sign..].IndexOfAnyExceptInRange('0', '9') is var end and >= 0 ? sign + end : field.Length;
        if (!int.TryParse(field[..length], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var number))
            return false;
        _rest = _rest[length..];
        if (part is { Letter: 'y' or 'Y', Count: <= 2 } && length == 2 && sign == 0)
            number = currentYear - YearsBack + (int)JavaCalendar.FloorModulo(number - (currentYear - YearsBack), 100);
        Set(part.Letter, number);
        return true;
    }

    private void Set(char letter, long number)
    {
        switch (letter)
        {
            case 'y' or 'Y':
                _year = number;
                _isWeekYear = letter == 'Y';
                break;
            case 'M' or 'L':
                _month = number;
                break;
            case 'd' or 'D':
                _day = number;
                _dayField = letter;
                break;
            case 'w' or 'W' or 'F':
                _week = number;
                _dayField = letter;
                break;
            case 'u':
                _weekday = JavaCalendar.FloorModulo(number, 7);
                break;
            case 'H' or 'k' or 'K' or 'h':
                _hour = (letter, number) is ('k', 24) or ('h', 12) ? 0 : number;
                _isHourOfDay = letter is 'H' or 'k';
                break;
            case 'm':
                _restOfDay += number * TimeSpan.MillisecondsPerMinute;
                break;
            default:
                _restOfDay += letter == 's' ? number * TimeSpan.MillisecondsPerSecond : number;
                break;
        }
    }

    private bool ReadName(DatePart part)
    {
        int index;
        switch (part.Letter)
        {
            case 'G':
                index = TakeOneOf("BC", "AD");
                _isBeforeChrist = index == 0;
                break;
            case 'a':
                index = TakeOneOf("AM", "PM");
                _isAfternoon = index == 1;
                break;
            case 'E':
                index = TakeOneOf(Weekdays);
                _weekday = index % 7;
                break;
            case 'M' or 'L':
                index = TakeOneOf(Months);
                _month = (index % 12) + 1;
                break;
            case 'X':
                return Take('Z') || ReadOffset(hasMinutes: part.Count > 1, hasColon: part.Count == 3);
            default:
                return ReadZone();
        }
        return index >= 0;
    }

    private bool ReadZone()
    {
        foreach (var (name, hours) in Zones)
        {
            if (TakeOneOf(name) < 0)
                continue;
            _restOfDay -= hours * TimeSpan.MillisecondsPerHour;
            return name != "GMT" || _rest is not ['+' or '-', ..] || ReadOffset(hasMinutes: true, hasColon: true);
        }
        return ReadOffset(hasMinutes: true, hasColon: false);
    }

    private bool ReadOffset(bool hasMinutes, bool hasColon)
    {
        var isWest = Take('-');
        var minutes = 0;
        if (!(isWest || Take('+')) || !TakeTwoDigits(23, out var hours) || (hasColon && !Take(':')) || (hasMinutes && !TakeTwoDigits(59, out minutes)))
            return false;
        _restOfDay += (isWest ? 1 : -1) * ((hours * 60) + minutes) * TimeSpan.MillisecondsPerMinute;
        return true;
    }

    private bool TakeTwoDigits(int max, out int number)
    {
        number = 0;
        if (_rest.Length < 2 || !int.TryParse(_rest[..2], NumberStyles.None, CultureInfo.InvariantCulture, out number))
            return false;
        _rest = _rest[2..];
        return number <= max;
    }

    private bool Take(char literal)
    {
        if (!_rest.StartsWith(literal))
            return false;
        _rest = _rest[1..];
        return true;
    }

    private int TakeOneOf(params scoped ReadOnlySpan<string> names)
    {
        for (var index = 0; index < names.Length; index++)
        {
            if (!_rest.StartsWith(names[index], StringComparison.OrdinalIgnoreCase))
                continue;
            _rest = _rest[names[index].Length..];
            return index;
        }
        return -1;
    }
}
