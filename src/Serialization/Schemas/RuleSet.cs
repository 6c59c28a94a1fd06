using System.Text.Json.Serialization;

namespace Platform.Serialization.Schemas;

/// <summary>Rules that serializers apply to data. The registry keeps them; it does not run them.</summary>
internal sealed record RuleSet(
    [property: JsonPropertyName("migrationRules")] IReadOnlyList<Rule>? MigrationRules = null,
    [property: JsonPropertyName("domainRules")] IReadOnlyList<Rule>? DomainRules = null,
    [property: JsonPropertyName("encodingRules")] IReadOnlyList<Rule>? EncodingRules = null,
    [property: JsonPropertyName("enableAt")] string? EnableAt = null)
{
    [JsonIgnore]
    public IEnumerable<Rule> All => (MigrationRules ?? []).Concat(DomainRules ?? []).Concat(EncodingRules ?? []);

    [JsonIgnore]
    public bool IsEmpty => EnableAt is null && !All.Any();

    /// <summary>Both sets of rules; of two rules with one name the second wins.</summary>
    public static RuleSet? Merge(RuleSet? first, RuleSet? second)
    {
        var merged = first is null || second is null ? first ?? second : new RuleSet(
            Merge(first.MigrationRules, second.MigrationRules), Merge(first.DomainRules, second.DomainRules),
            Merge(first.EncodingRules, second.EncodingRules), second.EnableAt ?? first.EnableAt);
        return merged is null or { IsEmpty: true } ? null : merged;
    }

    /// <summary>What is wrong with the rules, or null. A name may be there once in all phases together.</summary>
    public string? Problem()
    {
        var names = new HashSet<string>(StringComparer.Ordinal);
        foreach (var (phase, modes, rules) in new[]
        {
            ("migration", Rule.MigrationModes, MigrationRules),
            ("domain", Rule.DataModes, DomainRules),
            ("encoding", Rule.DataModes, EncodingRules),
        })
        {
            foreach (var rule in rules ?? [])
            {
                if (rule.Problem() is { } problem)
                    return problem;
                if (!names.Add(rule.Name!))
                    return $"the rule '{rule.Name}' is defined twice";
                if (!modes.Contains(rule.Mode))
                    return $"the {phase} rule '{rule.Name}' has the mode {rule.Mode} and would never run; {phase} rules can use {string.Join(", ", modes)}";
            }
        }
        return null;
    }

    private static IReadOnlyList<Rule>? Merge(IReadOnlyList<Rule>? first, IReadOnlyList<Rule>? second) =>
        first is null || second is null ? first ?? second
            : [.. first.Where(rule => second.All(other => other.Name != rule.Name)), .. second];
}

/// <summary>
/// One rule. Without a kind it is a TRANSFORM, and without a mode WRITEREAD: clients run nothing that says neither.
/// </summary>
internal sealed record Rule(
    [property: JsonPropertyName("name"), JsonPropertyOrder(-4)] string? Name = null,
    [property: JsonPropertyName("doc"), JsonPropertyOrder(-3)] string? Doc = null,
    string? Kind = null,
    string? Mode = null,
    [property: JsonPropertyName("type")] string? Type = null,
    [property: JsonPropertyName("tags")] SortedSet<string>? Tags = null,
    [property: JsonPropertyName("params")] SortedDictionary<string, string>? Params = null,
    [property: JsonPropertyName("expr")] string? Expr = null,
    [property: JsonPropertyName("onSuccess")] string? OnSuccess = null,
    [property: JsonPropertyName("onFailure")] string? OnFailure = null,
    [property: JsonPropertyName("disabled")] bool Disabled = false)
{
    public static readonly IReadOnlyList<string> MigrationModes = ["UPGRADE", "DOWNGRADE", "UPDOWN"];

    public static readonly IReadOnlyList<string> DataModes = ["WRITE", "READ", "WRITEREAD"];

    private const int MaxNameChars = 64;

    [JsonPropertyName("kind"), JsonPropertyOrder(-2)]
    public string Kind { get; } = Kind?.ToUpperInvariant() ?? "TRANSFORM";

    [JsonPropertyName("mode"), JsonPropertyOrder(-1)]
    public string Mode { get; } = Mode?.ToUpperInvariant() ?? "WRITEREAD";

    /// <summary>What is wrong with the rule, or null.</summary>
    public string? Problem() => this switch
    {
        { Name: null or "" } => "a rule has no name",
        { Name.Length: > MaxNameChars } => $"the name of the rule '{Name}' is longer than {MaxNameChars} characters",
        _ when !IsName(Name) =>
            $"the name of the rule '{Name}' must contain only letters, digits, _ and -, and begin with a letter or _",
        { Kind: not ("TRANSFORM" or "CONDITION") } =>
            $"the rule '{Name}' has the kind '{Kind}'; use TRANSFORM or CONDITION",
        _ when !MigrationModes.Concat(DataModes).Contains(Mode) =>
            $"the rule '{Name}' has the mode '{Mode}'; use one of {string.Join(", ", MigrationModes.Concat(DataModes))}",
        { Type: null or "" } => $"the rule '{Name}' has no type",
        _ when HasTwo(OnSuccess) || HasTwo(OnFailure) =>
            $"the rule '{Name}' has two actions for the mode {Mode}; only UPDOWN and WRITEREAD allow two",
        _ => null,
    };

    private static bool IsName(string name) => (char.IsLetter(name[0]) || name[0] == '_')
        && name.All(letter => char.IsLetterOrDigit(letter) || letter is '_' or '-');

    private bool HasTwo(string? actions) =>
        Mode is not ("UPDOWN" or "WRITEREAD") && actions?.Contains(',', StringComparison.Ordinal) == true;
}
