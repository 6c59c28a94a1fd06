using System.CommandLine.Parsing;
using System.Globalization;

namespace Platform.Commands;

/// <summary>Explains a value that is not a number. The parser's own message names a .NET type.</summary>
internal static class InvalidNumbers
{
    /// <summary>The message for the first such option or argument, or null.</summary>
    public static string? Explain(ParseResult parsed) =>
        parsed.Errors.Select(static error => Explain(error.SymbolResult)).FirstOrDefault(static message => message is not null);

    private static string? Explain(SymbolResult? result) => result switch
    {
        OptionResult option => Explain(option.Option.Name, option.Option.ValueType, option.Tokens),
        ArgumentResult { Parent: OptionResult option } => Explain(option),
        ArgumentResult argument => Explain($"<{argument.Argument.Name}>", argument.Argument.ValueType, argument.Tokens),
        _ => null,
    };

    private static string? Explain(string name, Type valueType, IReadOnlyList<Token> tokens)
    {
        var type = Nullable.GetUnderlyingType(valueType) ?? valueType.GetElementType() ?? valueType;
        if (type != typeof(int) && type != typeof(long) && type != typeof(short) && type != typeof(double))
            return null;
        foreach (var token in tokens)
        {
            try
            {
                _ = Convert.ChangeType(token.Value, type, CultureInfo.InvariantCulture);
            }
            catch (FormatException)
            {
                return $"{name} takes {(type == typeof(double) ? "a number" : "a whole number")}, not '{token.Value}'";
            }
            catch (OverflowException)
            {
                return $"{token.Value} is out of range for {name}";
            }
        }
        return null;
    }
}
