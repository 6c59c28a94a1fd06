using System.Runtime.CompilerServices;

namespace Platform.Connect.Java;

/// <summary>The text that a <see cref="DatePattern"/> has yet to read, and the fields that it has read.</summary>
internal ref struct DateReader(ReadOnlySpan<char> text, int firstTwoDigitYear)
{
    private Fields _fields;

    public ReadOnlySpan<char> Rest { get; set; } = text;

    public string? ZoneName { get; set; }

    public int OffsetMinutes { get; set; }

    /// <summary>The value of a pattern letter. The hours k and h are stored as H and K, which count from 0.</summary>
    public long? this[char letter]
    {
        readonly get => _fields[letter - 'A'];
        set
        {
            var stored = letter switch { 'k' => 'H', 'h' => 'K', _ => letter };
            _fields[stored - 'A'] = (letter, value) is ('k', 24) or ('h', 12) ? 0 : value;
        }
    }

    /// <summary>The hour of the day by the 12-hour clock and AM or PM.</summary>
    public readonly long HourFromHalfDay => (this['K'] ?? 0) + (this['a'] == 2 ? 12 : 0);

    /// <summary>Applies the era to a year, which is 1970 by default.</summary>
    public readonly long WithEra(long? year) => this['G'] == 1 ? 1 - (year ?? 1970) : year ?? 1970;

    public readonly long WithCentury(long twoDigits) =>
        firstTwoDigitYear + JavaCalendar.FloorModulo(twoDigits - firstTwoDigitYear, 100);

    public bool TryTake(string expected, StringComparison comparison = StringComparison.OrdinalIgnoreCase)
    {
        if (!Rest.StartsWith(expected, comparison))
            return false;
        Rest = Rest[expected.Length..];
        return true;
    }

    public readonly int CountDigits(int max)
    {
        var ahead = Rest[..Math.Min(Rest.Length, max)];
        var count = ahead.IndexOfAnyExceptInRange('0', '9');
        return count < 0 ? ahead.Length : count;
    }

    public bool TryTakeDigits(int count, out long number)
    {
        number = 0;
        if (CountDigits(count) < count || !long.TryParse(Rest[..count], CultureInfo.InvariantCulture, out number))
            return false;
        Rest = Rest[count..];
        return true;
    }

    [InlineArray('z' - 'A' + 1)]
    private struct Fields
    {
        private long? _first;
    }
}
