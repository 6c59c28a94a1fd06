using System.Numerics;
using System.Text.Json;
using System.Text.RegularExpressions;
using Platform.Protocol.JavaRegex;

namespace Platform.Connect;

/// <content>The usual kinds of configs. A config without a default is required, unless its value can be null.</content>
public abstract partial record ConfigKey
{
    /// <summary>Declares text.</summary>
    public static ConfigKey<string> String(string name, string documentation, string? defaultValue = null) =>
        Declare(name, ConfigType.String, documentation, defaultValue, text => text);

    /// <summary>Declares text that is null if it is empty or not set.</summary>
    public static ConfigKey<string?> OptionalString(string name, string documentation) =>
        new(name, ConfigType.String, documentation, text => string.IsNullOrEmpty(text) ? null : text);

    /// <summary>Declares a secret that is null if it is empty or not set.</summary>
    public static ConfigKey<string?> Password(string name, string documentation) => OptionalString(name, documentation) with { Type = ConfigType.Password };

    /// <summary>Declares <c>true</c> or <c>false</c>.</summary>
    public static ConfigKey<bool> Boolean(string name, string documentation, bool defaultValue) =>
        Declare(name, ConfigType.Boolean, documentation, defaultValue ? "true" : "false", ParseBoolean);

    /// <summary>Declares a 32-bit integer.</summary>
    public static ConfigKey<int> Int32(string name, string documentation, int? defaultValue = null, int min = int.MinValue, int max = int.MaxValue) =>
        Declare(name, ConfigType.Int, documentation, defaultValue?.ToString(CultureInfo.InvariantCulture), text => ParseInteger(text, "INT", min, max));

    /// <summary>Declares a 64-bit integer.</summary>
    public static ConfigKey<long> Int64(string name, string documentation, long? defaultValue = null, long min = long.MinValue, long max = long.MaxValue) =>
        Declare(name, ConfigType.Long, documentation, defaultValue?.ToString(CultureInfo.InvariantCulture), text => ParseInteger(text, "LONG", min, max));

    /// <summary>Declares a 64-bit integer that is null if it is not set.</summary>
    public static ConfigKey<long?> OptionalInt64(string name, string documentation, long min = long.MinValue, long max = long.MaxValue) =>
        new(name, ConfigType.Long, documentation, text => text is null ? null : ParseInteger(text, "LONG", min, max));

    /// <summary>Declares items that are separated by commas. Pass null as the default to require the config.</summary>
    public static ConfigKey<IReadOnlyList<string>> List(string name, string documentation, string? defaultValue = "") =>
        Declare<IReadOnlyList<string>>(name, ConfigType.List, documentation, defaultValue,
            text => text.Split(',', StringSplitOptions.TrimEntries | StringSplitOptions.RemoveEmptyEntries));

    /// <summary>Declares one of several words, in any letter case. The value is spelled as in <paramref name="choices"/>.</summary>
    public static ConfigKey<string> Choice(string name, string documentation, string? defaultValue, params string[] choices) =>
        Declare(name, ConfigType.String, documentation, defaultValue, text => ParseChoice(text, choices)) with { Choices = choices };

    /// <summary>Declares a member of an enum. Users write <c>RecordKey</c> as <c>record_key</c>, in any letter case.</summary>
    public static ConfigKey<TEnum> Choice<TEnum>(string name, string documentation, TEnum? defaultValue) where TEnum : struct, Enum
    {
        static string WordOf(TEnum member) => JsonNamingPolicy.SnakeCaseLower.ConvertName(member.ToString());

        var members = Enum.GetValues<TEnum>().ToDictionary(WordOf);
        return Choice(name, documentation, defaultValue is { } member ? WordOf(member) : null, [.. members.Keys]).Select(word => members[word]);
    }

    /// <summary>Declares a Java regular expression that must match a whole name. It is null if it is empty or not set.</summary>
    public static ConfigKey<Regex?> Pattern(string name, string documentation) =>
        OptionalString(name, documentation).Select(text => text is null ? null : JavaPattern.Whole(text));

    /// <summary>Declares Java regular expressions that are separated by commas. Each must match a whole name.</summary>
    public static ConfigKey<IReadOnlyList<Regex>> Patterns(string name, string documentation, string defaultValue = "") =>
        List(name, documentation, defaultValue).Select<IReadOnlyList<Regex>>(patterns => [.. patterns.Select(JavaPattern.Whole)]);

    private static ConfigKey<T> Declare<T>(string name, ConfigType type, string documentation, string? defaultValue, Func<string, T> parse) =>
        new(name, type, documentation, text => parse(text!)) { Default = defaultValue, IsRequired = defaultValue is null };

    private static bool ParseBoolean(string text) =>
        bool.TryParse(text, out var value) ? value : throw new FormatException("Expected value to be either true or false");

    private static string ParseChoice(string text, string[] choices) =>
        Array.Find(choices, choice => choice.Equals(text, StringComparison.OrdinalIgnoreCase))
        ?? throw new FormatException($"String must be one of: {string.Join(", ", choices)}");

    private static T ParseInteger<T>(string text, string type, T min, T max) where T : struct, IBinaryInteger<T>
    {
        if (!T.TryParse(text, NumberStyles.AllowLeadingSign, CultureInfo.InvariantCulture, out var value))
            throw new FormatException($"Not a number of type {type}");
        if (value < min)
            throw new FormatException($"Value must be at least {min}");
        if (value > max)
            throw new FormatException($"Value must be no more than {max}");
        return value;
    }
}
