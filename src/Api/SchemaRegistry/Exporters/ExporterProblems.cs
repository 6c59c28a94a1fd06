using Platform.Api.Http;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>Errors about exporters, with Confluent's codes.</summary>
internal static class ExporterProblems
{
    public static ProblemException NotFound(string name) => new(40450, $"Exporter '{name}' not found");

    public static ProblemException InvalidName() => new(40950,
        $"Missing or invalid exporter name: it must have 1 to {ExporterChecks.MaxNameChars} letters, digits, dots, underscores and hyphens");

    public static ProblemException InvalidConfig(string reason) => new(40951, $"Missing or invalid exporter config: {reason}");

    public static ProblemException InvalidSubjects(string reason) => new(40952, $"Invalid exporter subjects: {reason}");

    public static ProblemException AlreadyExists(string name) => new(40960, $"Exporter '{name}' already exists");

    public static ProblemException AlreadyRunning(string name) => new(40961, $"Exporter '{name}' is already running");

    public static ProblemException AlreadyStarting(string name) => new(40962, $"Exporter '{name}' is already starting");

    public static ProblemException NotPaused(string name) => new(40963, $"Exporter '{name}' is not paused: pause it first");

    public static ProblemException TooMany(int max) => new(40964,
        string.Create(CultureInfo.InvariantCulture, $"Too many exporters: the limit is {max}"));
}
