using System.Numerics;

namespace Platform.Sql.Types;

internal static class DecimalText
{
    /// <summary>Prints a decimal without an exponent.</summary>
    public static string Plain(BigDecimal number)
    {
        var sign = number.Unscaled.Sign < 0 ? "-" : "";
        var digits = BigInteger.Abs(number.Unscaled).ToString(CultureInfo.InvariantCulture);
        if (number.Scale <= 0)
            return number.Unscaled.IsZero ? digits : sign + digits + new string('0', -number.Scale);
        digits = digits.PadLeft(number.Scale + 1, '0');
        return sign + digits.Insert(digits.Length - number.Scale, ".");
    }
}
