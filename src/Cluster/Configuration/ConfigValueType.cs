using System.Diagnostics.CodeAnalysis;
using System.Globalization;
using System.Numerics;

namespace Platform.Cluster.Configuration;

internal delegate bool ConfigParser<T>(string text, [MaybeNullWhen(false)] out T value);

/// <summary>How values of a setting are read, printed and limited.</summary>
/// <param name="Type">Kind of the values.</param>
/// <param name="Allowed">What is allowed, as a phrase.</param>
/// <param name="TryParse">Reads a value.</param>
/// <param name="Format">Prints one.</param>
/// <param name="WhyNot">The part of a refused value that is wrong, and why, in Kafka's words, which tools look for.</param>
internal sealed record ConfigValueType<T>(ConfigType Type, string Allowed, ConfigParser<T> TryParse,
    Func<T, string> Format, Func<string, (string Part, string Reason)> WhyNot);

/// <summary>The types that settings are made of.</summary>
internal static class ConfigValueTypes
{
    public static readonly ConfigValueType<bool> Boolean =
        new(ConfigType.Boolean, "true or false", TryParseBool, value => value ? "true" : "false", WhyNotBool);

    public static readonly ConfigValueType<bool?> OptionalBoolean = new(ConfigType.Boolean, "true or false",
        (string text, out bool? value) =>
        {
            var valid = TryParseBool(text, out var parsed);
            value = parsed;
            return valid;
        }, value => value == true ? "true" : "false", WhyNotBool);

    /// <summary>A number from <paramref name="min"/> to <paramref name="max"/>.</summary>
    public static ConfigValueType<T> Number<T>(ConfigType type, T min, T max)
        where T : struct, INumber<T>, IMinMaxValue<T> => new(type, Range(min, max),
            (string text, out T value) => TryParseNumber(text, out value) && value >= min && value <= max, Print,
            text => WhyNotNumber(text, type, min, max));

    /// <summary>A number, or nothing when it is not set.</summary>
    public static ConfigValueType<T?> OptionalNumber<T>(ConfigType type, T min, T max)
        where T : struct, INumber<T>, IMinMaxValue<T> => new(type, Range(min, max), (string text, out T? value) =>
        {
            var valid = TryParseNumber<T>(text, out var number) && number >= min && number <= max;
            value = number;
            return valid;
        }, value => Print(value.GetValueOrDefault()), text => WhyNotNumber(text, type, min, max));

    /// <summary>A time after which something ends. Below 0 it never does; 0 would end it at once, which nobody wants, and
    /// Kafka refuses.</summary>
    public static ConfigValueType<T> TimeOrNever<T>(ConfigType type, string name)
        where T : struct, INumber<T>, IMinMaxValue<T> => new(type, TimeOrNeverText, TryParseTime, Print,
            text => WhyNotTime<T>(text, type, name));

    /// <summary>The same, or nothing when it is not set.</summary>
    public static ConfigValueType<T?> OptionalTimeOrNever<T>(ConfigType type, string name)
        where T : struct, INumber<T>, IMinMaxValue<T> => new(type, TimeOrNeverText, (string text, out T? value) =>
        {
            var valid = TryParseTime<T>(text, out var number);
            value = number;
            return valid;
        }, value => Print(value.GetValueOrDefault()), text => WhyNotTime<T>(text, type, name));

    /// <summary>A number in a range, or one that stands outside of it and means something special.</summary>
    public static ConfigValueType<int> RangeOr(int min, int max, int special) => new(ConfigType.Int,
        string.Create(CultureInfo.InvariantCulture, $"a number from {min} to {max}, or {special}"),
        (string text, out int value) => TryParseNumber(text, out value)
        && (value == special || (value >= min && value <= max)),
        Print,
        text => (text, TryParseNumber<int>(text, out _)
            ? string.Create(CultureInfo.InvariantCulture, $"Value must be between {min} and {max} or equal to {special}")
            : NotANumber(ConfigType.Int)));

    /// <summary>Text; when <paramref name="oneOf"/> is not empty, one of these.</summary>
    public static ConfigValueType<T> Text<T>(ConfigType type, IReadOnlyList<string> oneOf)
        where T : class? => new(type, AllowedTexts(oneOf),
            (string text, [MaybeNullWhen(false)] out T value) =>
            {
                value = (T)(object)text.Trim();
                return oneOf.Count == 0 || oneOf.Contains(text.Trim());
            }, value => (string)(object)value!, text => (text, OneOf(oneOf)));

    /// <summary>Text that must pass a check.</summary>
    public static ConfigValueType<T> Text<T>(
        string allowed, Func<string, bool> isValid, Func<string, string> whyNot, ConfigType type = ConfigType.String)
        where T : class? => new(type, allowed, (string text, [MaybeNullWhen(false)] out T value) =>
        {
            value = (T)(object)text.Trim();
            return isValid(text.Trim());
        }, value => (string)(object)value!, text => (text, whyNot(text)));

    /// <summary>Values between commas; when <paramref name="oneOf"/> is not empty, each of them one of these.</summary>
    public static ConfigValueType<IReadOnlyList<string>> List(IReadOnlyList<string> oneOf) =>
        new(ConfigType.List, oneOf.Count == 0 ? "a comma-separated list" : "a list of " + string.Join(", ", oneOf),
            (string text, [MaybeNullWhen(false)] out IReadOnlyList<string> value) =>
            {
                value = Split(text);
                return oneOf.Count == 0 || value.All(oneOf.Contains);
            }, value => string.Join(',', value),
            text => (Split(text).FirstOrDefault(part => !oneOf.Contains(part), text), OneOf(oneOf)));

    /// <summary>Replicas that a throttle concerns: <c>partition:broker</c> between commas, or <c>*</c> for all.</summary>
    public static ConfigValueType<IReadOnlyList<string>> Replicas(string name) =>
        new(ConfigType.List, "* or a list of partition:broker",
            (string text, [MaybeNullWhen(false)] out IReadOnlyList<string> value) =>
            {
                value = Split(text);
                return text.Trim() == "*" || value.All(IsReplica);
            }, value => string.Join(',', value),
            text => ($"[{string.Join(", ", Split(text))}]", $"{name} must be the literal '*' or a list of replicas in the "
                + "following format: [partitionId]:[brokerId],[partitionId]:[brokerId],..."));

    /// <summary>Broker ids between commas.</summary>
    public static ConfigValueType<IReadOnlyList<string>> BrokerIds => new(ConfigType.List, "a list of broker ids",
        (string text, [MaybeNullWhen(false)] out IReadOnlyList<string> value) =>
        {
            value = Split(text);
            return value.All(id => int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out _));
        }, value => string.Join(',', value), text => (text, "Expected broker ids between commas, such as 2,5"));

    /// <summary>Entries such as <c>rebalance</c>, <c>drain:3</c> and <c>reassign:orders:0:1.2.3</c>.</summary>
    internal static ConfigValueType<IReadOnlyList<string>> BalancerRequests => new(ConfigType.List, "a list of requests",
        (string text, [MaybeNullWhen(false)] out IReadOnlyList<string> value) =>
        {
            value = Split(text);
            return value.All(IsBalancerRequest);
        }, value => string.Join(',', value), text => (text, "Expected rebalance, drain:3 or reassign:orders:0:1.2.3"));

    /// <summary>The parts of a list.</summary>
    public static IReadOnlyList<string> Split(string text) =>
        text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries);

    private static bool IsBalancerRequest(string text)
    {
        return text.Split(':') switch
        {
            ["rebalance"] => true,
            ["drain", var broker] => IsId(broker),
            ["reassign", _, var partition, var replicas] => IsId(partition) && replicas.Split('.').All(IsId),
            _ => false,
        };

        static bool IsId(string id) => int.TryParse(id, NumberStyles.None, CultureInfo.InvariantCulture, out _);
    }

    private static bool IsReplica(string text) => text.Split(':') is [var partition, var broker]
        && uint.TryParse(partition, NumberStyles.None, CultureInfo.InvariantCulture, out _)
        && uint.TryParse(broker, NumberStyles.None, CultureInfo.InvariantCulture, out _);

    private static string AllowedTexts(IReadOnlyList<string> values) => values switch
    {
        [] => "text",
        ["", ..] => $"empty or {string.Join(", ", values.Skip(1))}",
        _ => $"one of {string.Join(", ", values)}",
    };

    private static string OneOf(IReadOnlyList<string> values) => $"String must be one of: {string.Join(", ", values)}";

    private static string NotANumber(ConfigType type) => $"Not a number of type {type.ToString().ToUpperInvariant()}";

    private static (string Part, string Reason) WhyNotBool(string text) =>
        (text, "Expected value to be either true or false");

    private static (string Part, string Reason) WhyNotNumber<T>(string text, ConfigType type, T min, T max)
        where T : struct, INumber<T> => (text, !TryParseNumber<T>(text, out var number) ? NotANumber(type)
            : number < min ? $"Value must be at least {Print(min)}" : $"Value must be no more than {Print(max)}");

    private static bool TryParseBool(string text, out bool value)
    {
        value = text.Trim().Equals("true", StringComparison.OrdinalIgnoreCase);
        return value || text.Trim().Equals("false", StringComparison.OrdinalIgnoreCase);
    }

    private static bool TryParseNumber<T>(string text, out T value)
        where T : struct, INumber<T> =>
        T.TryParse(text,
        NumberStyles.AllowLeadingSign | NumberStyles.AllowLeadingWhite | NumberStyles.AllowTrailingWhite
            | (typeof(T) == typeof(double) ? NumberStyles.Float : 0), CultureInfo.InvariantCulture, out value);

    private const string TimeOrNeverText = "a number of at least 1, or -1 for no limit";

    private static bool TryParseTime<T>(string text, out T value)
        where T : struct, INumber<T>
    {
        var valid = TryParseNumber(text, out value) && !T.IsZero(value);
        value = T.IsNegative(value) ? -T.One : value;
        return valid;
    }

    private static (string Part, string Reason) WhyNotTime<T>(string text, ConfigType type, string name)
        where T : struct, INumber<T> => (text, TryParseNumber<T>(text, out _)
            ? $"{name} must be unlimited (-1) or, greater than or equal to 1" : NotANumber(type));

    private static string Print<T>(T value)
        where T : struct, INumber<T> =>
        // As Java prints it, and so Kafka.
        value.ToString(null, CultureInfo.InvariantCulture).Replace("E+", "E", StringComparison.Ordinal);

    private static string Range<T>(T min, T max)
        where T : struct, INumber<T>, IMinMaxValue<T>
    {
        if (min == T.MinValue && max == T.MaxValue)
            return "a number";
        if (max == T.MaxValue)
            return $"a number of at least {Print(min)}";
        return $"a number from {Print(min)} to {Print(max)}";
    }
}
