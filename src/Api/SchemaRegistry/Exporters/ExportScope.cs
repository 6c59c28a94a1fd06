using System.IO.Enumeration;
using Platform.Serialization.Schemas;

namespace Platform.Api.SchemaRegistry.Exporters;

/// <summary>Which subjects an exporter copies, and what they are called at the destination.</summary>
internal sealed class ExportScope(StoredExporter exporter)
{
    /// <summary>Stands for the name of a subject in the format of new names.</summary>
    public const string Subject = "${subject}";

    /// <summary>Stands for the name of a key encryption key in the format of new names.</summary>
    public const string Kek = "${kek}";

    private const string KekParameter = "encrypt.kek.name";

    private readonly string _prefix =
        exporter.ContextType is ExporterChecks.Auto or ExporterChecks.Custom ? exporter.Context ?? "" : "";

    /// <summary>Whether a subject is one of those that were asked for.</summary>
    public bool Includes(string subject) => exporter.Subjects.Any(pattern => Matches(pattern, subject));

    /// <summary>The subject's name at the destination, with its context.</summary>
    public string Target(string subject)
    {
        var context = exporter.ContextType == ExporterChecks.Default ? "" : _prefix + SubjectNames.ContextOf(subject);
        return SubjectNames.Qualify(context, Renamed(SubjectNames.NameOf(subject)));
    }

    /// <summary>The reference as the destination must find it. One that names no context means that of its schema, there as
    /// here.</summary>
    public SchemaReference Target(SchemaReference reference) => reference with
    {
        Subject = NamesContext(reference.Subject) ? WithContext(Target(SubjectNames.Normalize(reference.Subject)))
            : Renamed(reference.Subject),
    };

    /// <summary>The rules with the destination's names of the keys that they encrypt with.</summary>
    public RuleSet? Target(RuleSet? rules) => rules is null || exporter.KekRenameFormat == Kek ? rules : rules with
    {
        MigrationRules = Target(rules.MigrationRules),
        DomainRules = Target(rules.DomainRules),
        EncodingRules = Target(rules.EncodingRules),
    };

    private IReadOnlyList<Rule>? Target(IReadOnlyList<Rule>? rules) => rules is null ? null : [.. rules.Select(Target)];

    private Rule Target(Rule rule) => rule.Params?.TryGetValue(KekParameter, out var kek) != true ? rule : rule with
    {
        Params = new(rule.Params, rule.Params.Comparer)
        {
            [KekParameter] = exporter.KekRenameFormat.Replace(Kek, kek, StringComparison.Ordinal),
        },
    };

    private static bool NamesContext(string subject) => subject.StartsWith(":.", StringComparison.Ordinal);

    private static string WithContext(string subject) => NamesContext(subject) ? subject : ":.:" + subject;

    private string Renamed(string name) => exporter.SubjectRenameFormat.Replace(Subject, name, StringComparison.Ordinal);

    private bool Matches(string pattern, string subject)
    {
        if (!pattern.StartsWith(SubjectNames.AnyContext, StringComparison.Ordinal))
            return SubjectNames.ContextOf(pattern) == SubjectNames.ContextOf(subject)
                && IsLike(SubjectNames.NameOf(SubjectNames.Normalize(pattern)), subject);
        return IsLike(pattern[SubjectNames.AnyContext.Length..], subject) && !IsCopy(subject);
    }

    // When the destination is this registry, its copies would be copied in turn, for ever.
    private bool IsCopy(string subject) => _prefix.Length > 0
        && (SubjectNames.ContextOf(subject) + ".").StartsWith(_prefix + ".", StringComparison.Ordinal);

    private static bool IsLike(string pattern, string subject) => pattern.Length == 0
        || FileSystemName.MatchesSimpleExpression(pattern, SubjectNames.NameOf(subject), ignoreCase: false);
}
