using System.Numerics;

namespace Platform.Serialization.Values;

/// <summary>A decimal number of any precision: <see cref="Unscaled"/> divided by ten to the power of <see cref="Scale"/>.</summary>
/// <remarks>Numbers that differ only in trailing zeros, such as 1.5 and 1.50, are equal.</remarks>
public readonly struct BigDecimal : IEquatable<BigDecimal>
{
    /// <summary>The limit for the number of digits and for the scale. PostgreSQL's <c>numeric</c> has up to 147,455 digits.</summary>
    public const int MaxDigits = 150_000;

    /// <summary>A number that needs more padding zeros than this is printed with an exponent.</summary>
    private const int MaxPaddingZeros = 100;

    /// <summary>Creates the number <paramref name="unscaled"/> × 10^-<paramref name="scale"/>.</summary>
    public BigDecimal(BigInteger unscaled, int scale)
    {
        ArgumentOutOfRangeException.ThrowIfGreaterThan(Math.Abs((long)scale), MaxDigits, nameof(scale));
        Unscaled = unscaled;
        Scale = scale;
    }

    /// <summary>The digits without the decimal point.</summary>
    public BigInteger Unscaled { get; }

    /// <summary>The number of digits after the decimal point. A negative scale appends zeros.</summary>
    public int Scale { get; }

    /// <summary>The number of digits in <see cref="Unscaled"/>.</summary>
    public int Precision
    {
        get
        {
            if (Unscaled.IsZero)
                return 1;
            var magnitude = BigInteger.Abs(Unscaled);
            var logarithm = BigInteger.Log10(magnitude);
            var nearest = (int)Math.Round(logarithm);
            // The logarithm is not exact enough next to a power of ten.
            if (Math.Abs(logarithm - nearest) < 1e-6)
                return magnitude >= BigInteger.Pow(10, nearest) ? nearest + 1 : nearest;
            return (int)logarithm + 1;
        }
    }

    /// <summary>Converts a <see cref="decimal"/> and keeps its scale.</summary>
    public static implicit operator BigDecimal(decimal value)
    {
        Span<int> bits = stackalloc int[4];
        decimal.GetBits(value, bits);
        var digits = (BigInteger)new UInt128((uint)bits[2], ((ulong)(uint)bits[1] << 32) | (uint)bits[0]);
        return new BigDecimal(decimal.IsNegative(value) ? -digits : digits, value.Scale);
    }

    /// <summary>Compares two numbers by value.</summary>
    public static bool operator ==(BigDecimal left, BigDecimal right) => left.Equals(right);

    /// <summary>Compares two numbers by value.</summary>
    public static bool operator !=(BigDecimal left, BigDecimal right) => !left.Equals(right);

    /// <summary>Parses a number such as <c>-12.50</c> or <c>1e3</c>. The decimal separator is a point, and digits are not grouped.</summary>
    public static bool TryParse(ReadOnlySpan<char> text, out BigDecimal value)
    {
        value = default;
        var exponent = 0;
        var exponentAt = text.IndexOfAny('e', 'E');
        if (exponentAt >= 0)
        {
            if (!int.TryParse(text[(exponentAt + 1)..], NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out exponent))
                return false;
            text = text[..exponentAt];
        }
        var isNegative = text.StartsWith('-');
        if (isNegative || text.StartsWith('+'))
            text = text[1..];
        var point = text.IndexOf('.');
        var digits = point < 0 ? text : string.Concat(text[..point], text[(point + 1)..]);
        var scale = (point < 0 ? 0L : text.Length - point - 1) - exponent;
        if (digits.IsEmpty || digits.Length > MaxDigits || digits.ContainsAnyExceptInRange('0', '9') || Math.Abs(scale) > MaxDigits)
            return false;
        var unscaled = BigInteger.Parse(digits, NumberStyles.None, CultureInfo.InvariantCulture);
        value = new BigDecimal(isNegative ? -unscaled : unscaled, (int)scale);
        return true;
    }

    /// <summary>Parses a number as <see cref="TryParse"/> does.</summary>
    /// <exception cref="FormatException">The text is not a number.</exception>
    public static BigDecimal Parse(string text) =>
        TryParse(text, out var value) ? value : throw new FormatException($"'{text}' is not a decimal number such as 1234.50");

    /// <summary>Gets the same number with another scale. Returns false if that would drop digits other than zero.</summary>
    public bool TryRescale(int scale, out BigDecimal value)
    {
        // A copy, because the caller may pass this same variable as the result.
        var number = this;
        value = default;
        if (number.Unscaled.IsZero || scale == number.Scale)
        {
            value = new BigDecimal(number.Unscaled, scale);
            return true;
        }
        if (scale > number.Scale)
        {
            value = new BigDecimal(number.Unscaled * BigInteger.Pow(10, scale - number.Scale), scale);
            return true;
        }
        if (number.Scale - scale >= number.Precision)
            return false;
        var (quotient, remainder) = BigInteger.DivRem(number.Unscaled, BigInteger.Pow(10, number.Scale - scale));
        value = new BigDecimal(quotient, scale);
        return remainder.IsZero;
    }

    /// <summary>Converts the number to a <see cref="decimal"/>.</summary>
    /// <exception cref="OverflowException">A <see cref="decimal"/> cannot hold the number exactly.</exception>
    public decimal ToDecimal()
    {
        if (decimal.TryParse(ToString(), NumberStyles.Float, CultureInfo.InvariantCulture, out var value) && Equals((BigDecimal)value))
            return value;
        throw new OverflowException($"System.Decimal cannot hold a number with precision {Precision} and scale {Scale} exactly. Use BigDecimal.");
    }

    /// <inheritdoc/>
    public bool Equals(BigDecimal other) => Scale <= other.Scale
        ? other.TryRescale(Scale, out var rescaled) && rescaled.Unscaled == Unscaled
        : other.Equals(this);

    /// <inheritdoc/>
    public override bool Equals(object? obj) => obj is BigDecimal other && Equals(other);

    /// <inheritdoc/>
    public override int GetHashCode() => Unscaled.IsZero ? 0 : Unscaled.ToString(CultureInfo.InvariantCulture).TrimEnd('0').GetHashCode();

    /// <summary>Prints all digits, with trailing zeros. The result is a valid JSON number.</summary>
    public override string ToString()
    {
        var digits = BigInteger.Abs(Unscaled).ToString(CultureInfo.InvariantCulture);
        var sign = Unscaled.Sign < 0 ? "-" : "";
        if (Scale == 0)
            return sign + digits;
        if (Scale < 0 || Scale - digits.Length > MaxPaddingZeros)
            return string.Create(CultureInfo.InvariantCulture, $"{sign}{digits}e{-Scale}");
        digits = digits.PadLeft(Scale + 1, '0');
        return $"{sign}{digits.AsSpan(0, digits.Length - Scale)}.{digits.AsSpan(digits.Length - Scale)}";
    }
}
