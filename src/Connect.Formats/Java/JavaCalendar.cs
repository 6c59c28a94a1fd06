namespace Platform.Connect.Java;

/// <summary>A day in Java's GregorianCalendar, which is Julian before 15 October 1582.
/// The proleptic calendar of java.time is always Gregorian.</summary>
/// <param name="Year">The year; 0 is 1 BC.</param>
/// <param name="Month">The month, from 1 to 12.</param>
/// <param name="Day">The day of the month.</param>
internal readonly record struct JavaCalendar(long Year, int Month, int Day)
{
    private const long FirstGregorianDay = -141_427;

    // Both calendars are computed in years that start on 1 March, so that the leap day comes last.
    private const long GregorianDaysBefore1970 = 719_468;
    private const long JulianDaysBefore1970 = 719_470;
    private const long DaysIn400Years = 146_097;
    private const long DaysIn4Years = 1_461;

    public long YearOfEra => Year > 0 ? Year : 1 - Year;

    public static JavaCalendar FromDays(long days, bool isProleptic = false)
    {
        long year = 0;
        var rest = days + JulianDaysBefore1970;
        if (isProleptic || days >= FirstGregorianDay)
        {
            rest = days + GregorianDaysBefore1970;
            var centuries = FloorDivide((4 * rest) + 3, DaysIn400Years);
            rest -= FloorDivide(centuries * DaysIn400Years, 4);
            year = 100 * centuries;
        }
        var years = FloorDivide((4 * rest) + 3, DaysIn4Years);
        var dayOfYear = (int)(rest - FloorDivide(years * DaysIn4Years, 4));
        var monthsSinceMarch = ((5 * dayOfYear) + 2) / 153;
        var day = dayOfYear - (((153 * monthsSinceMarch) + 2) / 5) + 1;
        return new JavaCalendar(year + years + (monthsSinceMarch / 10), ((monthsSinceMarch + 2) % 12) + 1, day);
    }

    /// <summary>Counts the days since 1970. A month or a day that is out of range rolls over, as in a lenient calendar.</summary>
    public static long ToDays(long year, long month, long day, bool isProleptic = false)
    {
        year += FloorDivide(month - 3, 12);
        var julian = FloorDivide(year * DaysIn4Years, 4) + (((153 * FloorModulo(month - 3, 12)) + 2) / 5) + day - 1;
        var gregorian = julian - FloorDivide(year, 100) + FloorDivide(year, 400) - GregorianDaysBefore1970;
        return isProleptic || gregorian >= FirstGregorianDay ? gregorian : julian - JulianDaysBefore1970;
    }

    /// <summary>The day of the week; 0 is Sunday.</summary>
    public static int DayOfWeek(long days) => (int)FloorModulo(days + 4, 7);

    public static long FloorDivide(long value, long divisor) => (value / divisor) - (value % divisor < 0 ? 1 : 0);

    public static long FloorModulo(long value, long divisor) => ((value % divisor) + divisor) % divisor;
}
