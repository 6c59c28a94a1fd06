using System.Text.RegularExpressions;
using Platform.Serialization.Avro;
using Platform.Serialization.Json;
using Platform.Serialization.Languages;
using Platform.Serialization.Protobuf;
using Platform.Serialization.Registry;

namespace Platform.Dashboard.Features.Schemas;

/// <summary>Why a schema cannot be the next version.</summary>
/// <param name="What">What is wrong, in a sentence.</param>
/// <param name="Where">The place in the schema; empty when it is the whole.</param>
/// <param name="Fix">What its author can do; empty when only the sentence tells.</param>
internal sealed record SchemaProblem(string What, string Where, string Fix)
{
    /// <summary>The same place by its names, where it is one of the checked schema.</summary>
    public string Names { get; init; } = "";
}

/// <summary>What a registry says of a schema that is not saved yet.</summary>
/// <param name="Problems">Why it cannot be saved; none when it can.</param>
/// <param name="Against">The earlier version that it does not fit; 0 when that is not known.</param>
internal sealed partial record SchemaCheck(IReadOnlyList<SchemaProblem> Problems, int Against = 0)
{
    /// <summary>The registry cannot read the schema at all.</summary>
    private const int InvalidSchema = 42201;

    public bool IsGood => Problems.Count == 0;

    /// <summary>The same with the names of the places in the schema that was checked. Some places are those of the earlier version.</summary>
    public SchemaCheck In(string schema) => this with
    {
        Problems = [.. Problems.Select(problem => problem.What.Contains("in the new schema", StringComparison.Ordinal)
            ? problem with { Names = SchemaPlace.NamesOf(schema, problem.Where) } : problem)],
    };

    public static SchemaCheck From(CompatibilityResult answer)
    {
        if (answer.IsCompatible)
            return new([]);
        if (answer.Reasons is { Count: > 0 } reasons)
            return new([.. reasons.Select(reason => new SchemaProblem(reason.Explanation, reason.Pointer ?? "", reason.Fix ?? ""))], reasons[0].Version ?? 0);
        var messages = answer.Messages ?? [];
        var problems = messages.Where(message => !Surroundings().IsMatch(message)).Select(Read).ToList();
        var version = messages.Select(message => EarlierVersion().Match(message)).FirstOrDefault(match => match.Success)?.Groups["version"].Value;
        if (problems.Count == 0)
            problems.Add(new("The registry reports that the schema is incompatible but gives no reason.", "", ""));
        return new(problems, int.TryParse(version, out var number) ? number : 0);
    }

    /// <summary>The check of a text that is no schema; null when the failure is another one.</summary>
    public static SchemaCheck? From(RegistryException failure) =>
        failure.Code == InvalidSchema ? new([new(failure.Reason, "", "Correct the schema and check it again.")]) : null;

    // Other registries answer in text that looks like JSON and is none.
    private static SchemaProblem Read(string message)
    {
        var parts = Description().Match(message);
        if (!parts.Success)
            return new(message, "", "");
        var (type, what, info) = (parts.Groups["type"].Value, parts.Groups["what"].Value, parts.Groups["info"].Value);
        var where = Place().Match(what).Groups["path"].Value;
        return new(what, where, FixOf(type, where, info));
    }

    private static string FixOf(string type, string where, string info)
    {
        IIncompatibility known = Enum.TryParse<AvroIncompatibilityType>(type, out var avro) ? new AvroIncompatibility(avro, where, info)
            : Enum.TryParse<ProtoDifferenceType>(type, out var proto) ? new ProtoDifference(proto, where) : new JsonDifference(type, where);
        return known.Fix;
    }

    [GeneratedRegex("""^\{errorType:\s*['"](?<type>\w+)['"],\s*description:\s*['"](?<what>.*?)['"](,\s*additionalInfo:\s*['"](?<info>.*)['"])?\}$""",
        RegexOptions.Singleline | RegexOptions.ExplicitCapture)]
    private static partial Regex Description();

    [GeneratedRegex("at path '(?<path>[^']*)'", RegexOptions.ExplicitCapture)]
    private static partial Regex Place();

    [GeneratedRegex(@"^\{oldSchemaVersion:\s*(?<version>\d+)\}$", RegexOptions.ExplicitCapture)]
    private static partial Regex EarlierVersion();

    [GeneratedRegex(@"^\{(oldSchema|oldSchemaVersion|validateFields|compatibility)\b", RegexOptions.ExplicitCapture)]
    private static partial Regex Surroundings();
}
