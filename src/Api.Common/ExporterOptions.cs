using System.IO.Enumeration;

namespace Platform.Api;

/// <summary>How the schema registry copies schemas to other registries.</summary>
public sealed record ExporterOptions
{
    /// <summary>Exporters that there may be; further ones are refused.</summary>
    public int MaxExporters { get; init; } = 100;

    /// <summary>
    /// Hosts that exporters may send to, with * for any characters. All by default, so that whoever may make an exporter can have
    /// the registry send requests to every address that it reaches.
    /// </summary>
    public IReadOnlyList<string> AllowedHosts { get; init; } = ["*"];

    /// <summary>How long another registry may take for an answer.</summary>
    public TimeSpan RequestTimeout { get; init; } = TimeSpan.FromSeconds(10);

    /// <summary>Pause after a failure; each further one doubles it.</summary>
    public TimeSpan RetryPause { get; init; } = TimeSpan.FromSeconds(1);

    /// <summary>What the pause grows to at most.</summary>
    public TimeSpan MaxRetryPause { get; init; } = TimeSpan.FromMinutes(1);

    /// <summary>Why nothing is sent to one of these addresses, or null.</summary>
    internal string? Problem(IEnumerable<Uri> urls) => urls.FirstOrDefault(url => !Allows(url.IdnHost)) is { } refused
        ? $"exporters are not allowed to connect to {refused.IdnHost} (--exporter-host)" : null;

    private bool Allows(string host) =>
        AllowedHosts.Any(pattern => FileSystemName.MatchesSimpleExpression(pattern, host, ignoreCase: true));
}
