using System.Numerics;

namespace Platform.Serialization.Json;

/// <summary>
/// A number of JSON as it was written: digits times a power of ten. A double would take different ids beyond 2^53 for the same.
/// </summary>
internal readonly record struct JsonNumber : IComparable<JsonNumber>
{
    /// <summary>Digits that count; nobody means more, and long ones would take long.</summary>
    private const int MaxDigits = 1_000;

    private const int MaxPlainZeros = 40;

    private const long MaxExponent = long.MaxValue / 4;

    // Without zeros at its end, so that equal numbers are equal here.
    private readonly BigInteger _digits;
    private readonly long _exponent;

    private JsonNumber(BigInteger digits, long exponent) => (_digits, _exponent) = (digits, exponent);

    public static implicit operator JsonNumber(int value) => Parse(value.ToString(CultureInfo.InvariantCulture));

    public static JsonNumber Of(JsonElement number) => Parse(number.GetRawText());

    public static JsonNumber Parse(string json)
    {
        var at = json.AsSpan().IndexOfAny('e', 'E');
        var mantissa = at < 0 ? json : json[..at];
        var exponent = at < 0 ? 0 : Exponent(json.AsSpan(at + 1));
        var point = mantissa.IndexOf('.', StringComparison.Ordinal);
        if (point >= 0)
            (mantissa, exponent) = (mantissa.Remove(point, 1), exponent - (mantissa.Length - point - 1));
        var isNegative = mantissa[0] == '-';
        var digits = mantissa.TrimStart('-').TrimStart('0');
        if (digits.Length > MaxDigits)
            (digits, exponent) = (digits[..MaxDigits], exponent + digits.Length - MaxDigits);
        var significant = digits.TrimEnd('0');
        if (significant.Length == 0)
            return default;
        var value = BigInteger.Parse(significant, NumberStyles.None, CultureInfo.InvariantCulture);
        return new JsonNumber(isNegative ? -value : value, exponent + digits.Length - significant.Length);
    }

    private static long Exponent(ReadOnlySpan<char> text) =>
        long.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var exponent)
            ? Math.Clamp(exponent, -MaxExponent, MaxExponent) : text[0] == '-' ? -MaxExponent : MaxExponent;

    public bool IsInteger => _exponent >= 0;

    public bool IsNegative => _digits.Sign < 0;

    public int CompareTo(JsonNumber other)
    {
        if (_digits.Sign != other._digits.Sign || _digits.IsZero)
            return _digits.Sign.CompareTo(other._digits.Sign);
        // Numbers of different size are not brought to one power of ten, which may be far away.
        var (size, otherSize) = (Size(), other.Size());
        if (size != otherSize)
            return size.CompareTo(otherSize) * _digits.Sign;
        var common = Math.Min(_exponent, other._exponent);
        return Scaled(common).CompareTo(other.Scaled(common));
    }

    private long Size() => _exponent + BigInteger.Abs(_digits).ToString(CultureInfo.InvariantCulture).Length;

    private BigInteger Scaled(long exponent) => _digits * BigInteger.Pow(10, (int)(_exponent - exponent));

    public bool IsMultipleOf(JsonNumber step)
    {
        if (step._digits.IsZero || _digits.IsZero)
            return _digits.IsZero;
        // Its last digit is no zero, so it is no multiple of what ends with one.
        return _exponent >= step._exponent && (_digits
            * BigInteger.ModPow(10, _exponent - step._exponent, BigInteger.Abs(step._digits)) % step._digits).IsZero;
    }

    public static bool operator <(JsonNumber left, JsonNumber right) => left.CompareTo(right) < 0;

    public static bool operator >(JsonNumber left, JsonNumber right) => left.CompareTo(right) > 0;

    public static bool operator <=(JsonNumber left, JsonNumber right) => left.CompareTo(right) <= 0;

    public static bool operator >=(JsonNumber left, JsonNumber right) => left.CompareTo(right) >= 0;

    /// <summary>The digits without the point, when so many decimals are kept; null when there are more.</summary>
    public BigInteger? Unscaled(int scale) => _exponent < -scale ? null
        : _exponent > MaxDigits ? BigInteger.Pow(10, MaxDigits) : Scaled(-scale);

    /// <summary>The nearest whole number that an int can be.</summary>
    public int ToInt32() => this >= int.MaxValue ? int.MaxValue : this <= int.MinValue ? int.MinValue
        : _exponent >= 0 ? (int)Scaled(0) : (int)(_digits / BigInteger.Pow(10, (int)Math.Min(-_exponent, MaxDigits * 2)));

    /// <summary>One text for all ways to write the same number: plain, unless it is very long.</summary>
    public override string ToString()
    {
        var digits = BigInteger.Abs(_digits).ToString(CultureInfo.InvariantCulture);
        var sign = _digits.Sign < 0 ? "-" : "";
        if (Math.Abs(_exponent) > MaxPlainZeros)
            return string.Create(CultureInfo.InvariantCulture, $"{sign}{digits}e{_exponent}");
        if (_exponent >= 0)
            return sign + digits + new string('0', (int)_exponent);
        digits = digits.PadLeft(1 - (int)_exponent, '0');
        return $"{sign}{digits[..^(int)-_exponent]}.{digits[^(int)-_exponent..]}";
    }
}
