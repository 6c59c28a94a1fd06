namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>What an exporter must be like.</summary>
internal static class ExporterChecks
{
    public const int MaxNameChars = 255;

    /// <summary>Entries of <c>subjects</c>.</summary>
    public const int MaxSubjects = 1_000;

    public const string Auto = "AUTO";
    public const string Custom = "CUSTOM";
    public const string None = "NONE";
    public const string Default = "DEFAULT";

    /// <summary>The exporter, with everything filled in that was left out. Throws 40950, 40951 and 40952.</summary>
    /// <param name="request">What is wanted.</param>
    /// <param name="autoContext">The context that AUTO stands for.</param>
    /// <param name="options">What the operator allows.</param>
    public static StoredExporter Checked(ExporterReference request, string autoContext, ExporterOptions options)
    {
        Name(request.Name);
        var type = string.IsNullOrEmpty(request.ContextType) ? Auto : request.ContextType.ToUpperInvariant();
        if (type is not (Auto or Custom or None or Default))
            throw ExporterProblems.InvalidConfig($"contextType must be {Auto}, {Custom}, {None} or {Default}");
        var config = request.Config ?? new Dictionary<string, string>();
        if ((DestinationConfig.Problem(config) ?? options.Problem(DestinationConfig.Urls(config))) is { } problem)
            throw ExporterProblems.InvalidConfig(problem);
        var subjects = request.Subjects is { Count: > 0 } some ? some : ["*"];
        var format = string.IsNullOrEmpty(request.SubjectRenameFormat) ? ExportScope.Subject : request.SubjectRenameFormat;
        var kek = string.IsNullOrEmpty(request.KekRenameFormat) ? ExportScope.Kek : request.KekRenameFormat;
        CheckSubjects(subjects, format);
        return new StoredExporter(request.Name!, type,
            type == Custom ? Context(request.Context) : type == Auto ? autoContext : null, subjects, format, config)
        {
            KekRenameFormat = kek,
        };
    }

    /// <summary>Throws 40950 for what is no name.</summary>
    public static void Name(string? name)
    {
        if (name is not { Length: > 0 and <= MaxNameChars } || !name.All(IsNameChar))
            throw ExporterProblems.InvalidName();
    }

    private static void CheckSubjects(IReadOnlyList<string> subjects, string format)
    {
        if (subjects.Count > MaxSubjects)
            throw ExporterProblems.InvalidSubjects($"the limit is {MaxSubjects}, but there are {subjects.Count}");
        if (subjects.Any(static subject => subject.Length == 0 || subject.Any(char.IsControl)) || format.Any(char.IsControl))
            throw ExporterProblems.InvalidSubjects("a name is empty or contains control characters");
        var isOne = subjects is [var only] && !only.Contains('*', StringComparison.Ordinal) && !only.EndsWith(':');
        if (!isOne && !format.Contains(ExportScope.Subject, StringComparison.Ordinal))
            throw ExporterProblems.InvalidSubjects($"subjectRenameFormat must contain {ExportScope.Subject}, so that subject names stay unique");
    }

    // With its dot, as contexts are written.
    private static string Context(string? context)
    {
        var name = (context ?? "").Trim(':').TrimStart('.');
        return name.Length > 0 && name.All(IsNameChar) ? "." + name
            : throw ExporterProblems.InvalidConfig($"{Custom} needs a context name that consists of letters, digits, dots, underscores and hyphens");
    }

    private static bool IsNameChar(char one) => char.IsLetterOrDigit(one) || one is '.' or '_' or '-';
}
