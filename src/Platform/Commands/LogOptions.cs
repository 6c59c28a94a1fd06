using Platform.Broker.Observability;
using Platform.Hosting;

namespace Platform.Commands;

/// <summary>The log options of every server command. An option takes precedence over its environment variable.</summary>
internal static class LogOptions
{
    private const string FormatVariable = "PLATFORM_LOG_FORMAT";
    private const string LevelVariable = "PLATFORM_LOG_LEVEL";
    private const string Formats = "text or json";

    private static readonly string Levels = string.Join(", ", LogLevels.ByName.OrderBy(level => level.Value).Select(level => level.Key));

    private static readonly Option<string?> Format = new("--log-format")
    {
        Description = $"Format of the log: {Formats}. The default is {FormatVariable}, or text.",
    };

    private static readonly Option<string?> Level = new("--log-level")
    {
        Description = $"Log level at startup: {Levels}. The default is {LevelVariable}, or the command's own level (docs/operations/operations.md).",
    };

    public static void AddTo(Command command)
    {
        command.Add(Format);
        command.Add(Level);
    }

    /// <exception cref="CommandException">A value is invalid.</exception>
    public static LogSettings Read(ParseResult parsed) => new(IsJson(parsed), LevelOf(parsed));

    private static bool IsJson(ParseResult parsed)
    {
        var (source, format) = ValueOf(parsed, Format, FormatVariable);
        return format.ToLowerInvariant() switch
        {
            "" or "text" => false,
            "json" => true,
            _ => throw new CommandException($"{source}: '{Printable.Line(format)}' is not a log format. Use {Formats}"),
        };
    }

    private static LogLevel? LevelOf(ParseResult parsed)
    {
        var (source, name) = ValueOf(parsed, Level, LevelVariable);
        if (name.Length == 0)
            return null;
        if (!LogLevels.ByName.TryGetValue(name.ToUpperInvariant(), out var level))
            throw new CommandException($"{source}: '{Printable.Line(name)}' is not a log level. Use one of {Levels}");
        return level;
    }

    private static (string Source, string Value) ValueOf(ParseResult parsed, Option<string?> option, string variable) =>
        parsed.GetValue(option) is { } value ? (option.Name, value) : (variable, Environment.GetEnvironmentVariable(variable) ?? "");
}
