using System.Net;
using System.Text.RegularExpressions;
using Platform.Dashboard.Shared;

namespace Platform.Dashboard.Features.Settings;

/// <summary>Values of settings as people read them, with the raw value behind where that differs.</summary>
internal static partial class SettingText
{
    /// <summary>Kafka's numbers for the types of settings that have a form of their own here.</summary>
    public const sbyte Boolean = 1;

    public static string Value(ConfigEntry entry) => entry.IsSensitive ? "••••••" : Value(entry.Name, entry.Value);

    public static string Value(string name, string? value)
    {
        if (string.IsNullOrEmpty(value))
            return Fmt.Unknown;
        var (isTime, isSize) = (name.EndsWith(".ms", StringComparison.Ordinal), name.EndsWith(".bytes", StringComparison.Ordinal));
        if (!long.TryParse(value, CultureInfo.InvariantCulture, out var number) || (number < 1 && number != -1))
            return value;
        if (number == long.MaxValue || (number == -1 && (isTime || isSize)))
            return $"unlimited ({value})";
        return isTime && number >= 1000 ? $"{Fmt.Duration(number)} ({value})" : isSize && number >= 1024 ? $"{Fmt.Bytes(number)} ({value})" : value;
    }

    /// <summary>What a setting does. Apache Kafka writes that for web pages.</summary>
    public static string Explain(string? documentation) =>
        WebUtility.HtmlDecode(Spaces().Replace(Tags().Replace(Breaks().Replace(documentation ?? "", " "), ""), " ")).Trim();

    [GeneratedRegex(@"</?(?:br|li|ol|p|pre|ul)\b[^>]*>")]
    private static partial Regex Breaks();

    [GeneratedRegex(@"</?(?:a|b|code|em|i|strong)\b[^>]*>")]
    private static partial Regex Tags();

    [GeneratedRegex(" {2,}")]
    private static partial Regex Spaces();

    /// <summary>Who has set it.</summary>
    public static string Source(ConfigSource source) => source switch
    {
        ConfigSource.DynamicTopic => "topic override",
        ConfigSource.DynamicBroker => "broker override",
        ConfigSource.DynamicDefaultBroker => "cluster-wide default",
        ConfigSource.StaticBroker => "static broker config",
        ConfigSource.Default => "default",
        _ => Fmt.Unknown,
    };
}
