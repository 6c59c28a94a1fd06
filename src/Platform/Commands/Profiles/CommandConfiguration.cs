namespace Platform.Commands.Profiles;

/// <summary>Carries the configuration directory with a command, so that commands in one process can differ.</summary>
internal sealed class CommandConfiguration : ParserConfiguration
{
    /// <summary>Null for the user's directory.</summary>
    public string? ConfigHome { get; init; }
}
