using System.Text.RegularExpressions;
using Platform.Serialization.Values;

namespace Platform.Commands.Producing.Csv;

/// <summary>Tracks the decimal separator of one file. "1,234" and "1.234" are read only if other numbers or an option decide their meaning.</summary>
/// <param name="chosen">The separator from the options, or null.</param>
/// <param name="delimiter">The delimiter. Spreadsheets use a comma only where the decimal separator is a point.</param>
internal sealed partial class CsvNumbers(char? chosen, char delimiter)
{
    private char? _separator = chosen;

    /// <summary>Whether the text is a number with one decimal comma, such as -12,50.</summary>
    public static bool HasDecimalComma(string text) => text.Contains(',', StringComparison.Ordinal) && Fraction().IsMatch(text);

    /// <summary>Adopts the separator of a number that has only one reading, unless the separator is known.</summary>
    public void Observe(string text)
    {
        if (_separator is null && Fraction().IsMatch(text) && !Ambiguous().IsMatch(text))
            _separator = text.Contains(',', StringComparison.Ordinal) ? ',' : '.';
    }

    /// <summary>Returns the text with a decimal point. Text that is not a number is returned for the number parser to reject.</summary>
    /// <exception cref="DataMismatchException">The number is ambiguous, has grouped digits, or uses the other separator.</exception>
    public string WithPoint(string text)
    {
        if (!Fraction().IsMatch(text))
            return Grouped().IsMatch(text) ? throw Error(text, "has grouped digits. Save numbers without a thousands separator") : text;
        Observe(text);
        var used = text.Contains(',', StringComparison.Ordinal) ? ',' : '.';
        if (_separator is null && used == '.' && delimiter == ',')
            return text;
        if (_separator is null)
            throw Error(text, $"may have a decimal or a thousands separator. Specify --decimal-separator {used} or save numbers without a thousands separator");
        if (used != _separator)
            throw Error(text, $"contains '{used}', but the decimal separator of this file is '{_separator}'. Save numbers without a thousands separator");
        return text.Replace(',', '.');
    }

    private static DataMismatchException Error(string text, string reason) => new($"\"{DataMismatchException.Excerpt(text)}\" {reason}");

    [GeneratedRegex(@"^[-+]?[0-9]*[.,][0-9]+([eE][-+]?[0-9]+)?\z")]
    private static partial Regex Fraction();

    [GeneratedRegex(@"^[-+]?[1-9][0-9]{0,2}[.,][0-9]{3}\z")]
    private static partial Regex Ambiguous();

    [GeneratedRegex(@"^[-+]?[0-9]{1,3}([.,'’\s][0-9]{2,3})+([.,][0-9]+)?\z")]
    private static partial Regex Grouped();
}
